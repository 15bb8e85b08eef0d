# One machine's path drops large packets. Its heartbeats still pass, but its allocations do not. It must not keep
# attracting work.
name: large-packets-vanish
about: >
  RFC 2923: a tunnel with a small MTU behind a firewall that discards ICMP. The node is marked down only after it has
  failed to fetch work and has then missed its heartbeat, so services take longer to return than after other faults.
cluster: {servers: 3, clients: 4, shape: combined, tls: true, acls: true}
uptime: {services: 60s}
timeline:
  - {at: 40s..50s, flaky: "1 random client | rest", largest_packet: 1400}
until: 160s
require: [a node was marked down]
