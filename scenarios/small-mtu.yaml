# A tunnel between the servers has a small MTU. Piggybacked gossip messages must still arrive.
name: small-mtu
about: >
  Overlay networks fragment or drop packets of 1400 bytes. This causes failed probes only when there are many gossip
  messages to piggyback.
cluster: {servers: 5, clients: 2}
network: {latency: 1ms..3ms, mtu: 576, loss: 2%, bandwidth: 10Mbit}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 4}
  - {at: 20s, crash: 1 random follower, for: 10s}
until: 60s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [a server restarted]
