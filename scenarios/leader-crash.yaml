# The leader crashes repeatedly. Each time, another server takes over within seconds and no allocation is affected.
name: leader-crash
about: >
  The first failure that operators test (Raft paper 5.4; nomad#3035, heartbeats during a failover).
cluster:
  servers: 3
  clients: 10
  config: {failover_heartbeat_ttl: 60s}
network: {latency: 200us..2ms, loss: 0.1%}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 20}
  - {every: 20s..30s, from: 30s, to: 120s, crash: leader, for: 5s..10s}
  - {at: 130s, power_loss: leader, for: 5s}
until: 150s
settle: 2m
expect:
  - {job: fleet, running: 20}
require: [a leader died, a server restarted]
