# Searches for snapshot and membership bugs. Snapshots are taken every few entries with no trailing log, and servers
# leave and rejoin, sometimes with new IDs.
name: mutants-snapshots
about: >
  Covers logs compacted before their snapshot is on disk (braft 461), snapshots that restore stale state (redisraft#43)
  or lose the peer set (etcd e515a67, NuRaft#566), and concurrent membership changes (raft-dev, July 2015).
cluster:
  servers: 4..5  # With three servers, one removal and one unnoticed leave would lose the quorum permanently.
  clients: 1
  config: {raft_snapshot_interval: 100ms, raft_trailing_logs: 1, num_schedulers: 1}
network: {latency: 200us..10ms, loss: 0%..5%, duplication: 0%..5%, reordering: 0%..10%}
disks: {write: 50us..1ms, sync: 1ms..30ms, slow: 0%..20%, slow_by: 300ms}
timeline:
  - {every: 300ms..1400ms, from: 4s, to: 60s, run: jobs/fleet.nomad, id: "w*", count: 0..1}
  - {every: 500ms..4s, from: 6s, to: 60s, chance: 70%, power_loss: 1 random server, for: 200ms..5s}
  - {every: 500ms..4s, from: 6s, to: 60s, chance: 50%, power_loss: leader, for: 200ms..4s}
  - {every: 1s..6s, from: 5s, to: 60s, chance: 60%, crash: 1 random server, for: 500ms..8s}
  - {every: 1s..6s, from: 5s, to: 60s, chance: 60%, partition: "a minority of servers | rest", for: 1s..8s}
  - {every: 1s..6s, from: 5s, to: 60s, chance: 40%, partition: "leader + 1 random server | rest", for: 500ms..5s}
  - {every: 2s..9s, from: 8s, to: 55s, chance: 50%, operator: operator raft remove-peer -peer-address=10.0.0.2:4647, may_fail: true}
nemeses:
  # Only one server leaves: if its leave goes unnoticed it stays a voter, and too many absent voters prevent a quorum.
  - {rate: 3/m, leave: 1 random server, for: 2s..8s, budget: 1, from: 8s, to: 50s}
  - {when: promise sent, odds: 0.3%, power_loss: it, for: 100ms..2s, budget: 6, from: 4s, to: 60s}
  # The log is compacted up to the snapshot, which may still be in the page cache.
  - {when: snapshot taken, odds: 10%, power_loss: it, delay: 0s..40ms, for: 100ms..2s, budget: 3, from: 4s, to: 60s}
swarm:
  draw:
    cluster.config.raft_snapshot_threshold: [1, 3, 20]
    cluster.append_entries: [1, 64]
until: 62s
settle: 6m
