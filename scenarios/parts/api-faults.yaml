# Included by other scenarios: the faults under which generated API users run.
clocks: {drift: 0.1%, offset: 200ms}
nemeses:
  - {rate: 6/m, crash: leader, for: 100ms..4s, from: 8s, to: 40s}
  - {rate: 4/m, power_loss: 1 random server, for: 100ms..4s, from: 8s, to: 40s}
  - {rate: 1/m, power_loss: servers, for: 100ms..2s, from: 8s, to: 40s}
  - {rate: 5/m, partition: "leader | rest", for: 500ms..6s, from: 8s, to: 40s}
  - {rate: 4/m, partition: rest -> leader, for: 300ms..4s, from: 8s, to: 40s}
  - {rate: 4/m, partition: 30% of links of servers, for: 500ms..6s, from: 8s, to: 40s}
  - {rate: 4/m, flaky: 1 random server | rest, drop: 10%..40%, latency: 1ms..200ms, for: 1s..4s, from: 8s, to: 40s}
  - {rate: 6/m, pause: 1 random server, for: 100ms..4s, from: 8s, to: 40s}
  - {rate: 3/m, slow: 1 random server, by: 5ms..100ms, for: 1s..6s, from: 8s, to: 40s}
  - {rate: 2/m, clock: 1 random server, step: -3s..3s, from: 8s, to: 40s}
  - {rate: 3/m, disk_slow: 1 random server, by: 50ms..2s, for: 1s..5s, from: 8s, to: 40s}
  - {rate: 3/m, disk_torn: 1 random server, for: 100ms..2s, from: 8s, to: 40s}
  - {rate: 2/m, sync_error: 1 random server, for: 500ms..2s, from: 8s, to: 40s}
  - {rate: 3/m, crash: 1 random client, for: 100ms..5s, from: 8s, to: 40s}
  - {when: promise sent, odds: 0.5%, power_loss: it, for: 100ms..2s, budget: 4, from: 8s, to: 40s}
swarm:
  nemeses: 40%
  draw:
    cluster.shape: [separate, combined]
    cluster.tls: [false, true]
    cluster.config: [{}, {raft_snapshot_threshold: 20, raft_snapshot_interval: 1s, raft_trailing_logs: 5}]
until: 70s
