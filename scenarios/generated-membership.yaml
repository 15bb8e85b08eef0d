# Servers join, leave, die, are forced out and come back, under drawn settings of autopilot.
name: generated-membership
about: >
  The rule PEERS judges each promotion and removal. In the end, every server that runs must be a voter again.
cluster: {servers: 3..4, spares: 1, clients: 1}
timeline:
  - {every: 4s..16s, from: 8s, run: jobs/fleet.nomad, count: 0..2}
  - {at: 25s..90s, join: spares}
  - {at: 30s..120s, crash: 1 random server, for: 80s..160s}
  - {at: 30s..200s, chance: 30%, may_fail: true, operator: operator autopilot set-config -min-quorum=4 -server-stabilization-time=20s}
nemeses:
  - {rate: 1/m, leave: 1 random server, for: 10s..40s, from: 25s, to: 220s}
  - {rate: 1/m, force_leave: down, from: 25s}
  - {rate: 1/m, force_leave: 1 random server, from: 25s}
  - {rate: 2/m, crash: 1 random server, for: 1s..12s, from: 25s, to: 280s}
  - {rate: 3/m, crash: spares, for: 6s..12s, from: 25s, to: 280s}
  - {rate: 1/m, partition: 20% of links of servers, for: 5s..40s, from: 25s}
  - {rate: 1/m, disk_slow: 30% of followers, by: 200ms..2s, for: 5s..30s, from: 25s}
swarm:
  nemeses: 40%
  draw:
    cluster.config.raft_multiplier: [1, 5, 5, 5]
    network.loss: [0%, 0%, 5%]
    cluster.config.rejoin_after_leave: [false, true]
    cluster.config.autopilot.cleanup_dead_servers: [true, true, false]
    cluster.config.autopilot.min_quorum: [0, 0, 2, 3, 4, 4, 5]
    cluster.config.autopilot.max_trailing_logs: [1, 250]
    cluster.config.autopilot.last_contact_threshold: [200ms, 2s]
    cluster.config.autopilot.server_stabilization_time: [1s, 10s, 30s]
until: 300s
settle: 6m
require: [a dead server was cleaned up, a non-voter was promoted]
