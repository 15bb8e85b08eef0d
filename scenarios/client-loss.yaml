# Clients fail in two ways: an agent crash, which leaves the tasks running, and a power loss, which does not.
name: client-loss
about: >
  Nodes are lost, their allocations are replaced, and clients return with tasks still running (nomad#24165,
  nomad#16609).
cluster:
  servers: 3
  clients: 12
  config: {failover_heartbeat_ttl: 60s}
network: {latency: 200us..2ms}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 24}
  - {at: 40s, power_loss: 2 random clients}
  - {at: 50s, crash: 2 random clients, for: 5s}
  - {at: 60s, crash: 2 random clients, for: 60s}
  - {at: 150s, start: down}
until: 170s
settle: 2m
expect:
  - {job: fleet, running: 24}
require: [a node was marked down, a lost allocation was replaced]
