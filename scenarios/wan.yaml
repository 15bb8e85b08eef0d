# Servers run in three datacenters, with realistic WAN latencies, including tail latencies.
name: wan
about: >
  consul#9135: the slowest server in the nearest majority determines commit latency. Clients use the server in their own
  datacenter, which forwards requests over the WAN.
cluster:
  servers: [{count: 1, datacenter: dc1}, {count: 1, datacenter: dc2}, {count: 1, datacenter: dc3}]
  clients: [{count: 2, datacenter: dc1}, {count: 2, datacenter: dc2}, {count: 2, datacenter: dc3}]
  config: {raft_multiplier: 3, failover_heartbeat_ttl: 60s}
network:
  latency: 200us..1ms
  between_datacenters: {latency: "lognormal(35ms, 0.25)", loss: 0.2%, bandwidth: 100Mbit}
timeline:
  - {at: 15s, run: jobs/anywhere.nomad, count: 9}
  - {at: 30s, partition: servers in dc1 + clients in dc1 | rest, for: 20s}
until: 70s
settle: 6m
expect:
  - {job: anywhere, running: 9}
require: [an allocation was placed, a leader was elected]
