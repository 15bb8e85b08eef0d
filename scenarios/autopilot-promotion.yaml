# A spare server joins a running cluster as a non-voter and is promoted after it has been healthy for a while.
name: autopilot-promotion
about: >
  Raft thesis 4.2.1: a new voter with an empty log would raise the quorum before it can contribute. Nomad adds it as a
  non-voter, and autopilot promotes it after server_stabilization_time. The timer restarts if the server fails in the
  meantime, and leadership is never transferred to a non-voter (hashicorp/raft#483, #398).
cluster:
  servers: 3
  clients: 2
  spares: 2
  config: {autopilot: {server_stabilization_time: 15s}, raft_snapshot_threshold: 20, raft_snapshot_interval: 1s, raft_trailing_logs: 5}
network: {latency: 200us..5ms}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {every: 300ms..1s, from: 9s, to: 60s, run: jobs/fleet.nomad, id: "w*", count: 0..1}
  - {at: 20s, join: spares}
  # The target is a spare, which is not a voter.
  - {at: 23s, operator: operator raft transfer-leadership -peer-address=10.0.0.4:4647, exit: 1}
  - {at: 25s, operator: operator raft transfer-leadership -peer-address=10.0.0.2:4647}
  - {at: 26s, operator: operator raft transfer-leadership -peer-address=10.0.0.3:4647}
  - {at: 28s, chance: 50%, crash: 1 random server, for: 1s..4s}
  - {at: 30s, chance: 50%, leave: leader, for: 10s}
until: 90s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {always: voters <= 3, from: 15s, to: 34s}
  - {at_the_end: voters = 5}
require: [a non-voter was in the configuration, a non-voter was promoted, leadership was handed over]
