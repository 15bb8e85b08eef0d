# Searches for Raft membership bugs: truncated changes, servers with new IDs, and leaders that leave and lead again.
name: mutants-peers
about: >
  Covers an uncommitted configuration change that stays in effect after it is truncated (Raft thesis 4.1; etcd e515a67),
  a reinstalled machine whose old ID is considered alive (consul#870), and a leader that leaves while its successor
  crashes. There are four servers, so wrongly removing one lowers the quorum to two.
cluster:
  servers: 4
  clients: 1
  config: {raft_snapshot_threshold: 1000}
network: {latency: 200us..5ms, loss: 0%..2%, reordering: 0%..5%}
disks: {write: 50us..1ms, sync: 1ms..10ms}
timeline:
  - {every: 1s..4s, from: 6s, to: 130s, run: jobs/fleet.nomad, id: "w*", count: 0..1}
  # The leader removes a server before it notices that it is partitioned.
  - {at: 14s, partition: "leader | rest", for: 3s..5s}
  - {at: 14100ms..14500ms, operator: operator raft remove-peer -peer-address=10.0.0.2:4647, "on": leader}
  - {at: 29s, partition: "leader | rest", for: 3s..5s}
  - {at: 29100ms..29500ms, operator: operator raft remove-peer -peer-address=10.0.0.3:4647, "on": leader}
  # Force more elections, so that the previously partitioned server may become leader again.
  - {every: 4s..8s, from: 19s, to: 28s, chance: 70%, partition: "leader + 1 random server | rest", for: 1500ms..4s}
  - {every: 4s..8s, from: 34s, to: 43s, chance: 70%, partition: "leader + 1 random server | rest", for: 1500ms..4s}
  - {every: 3s..9s, from: 18s, to: 50s, chance: 50%, pause: leader, for: 1500ms..3s}
  # The removed server is a voter again by now. Otherwise the reformat would destroy one of only two voters.
  - {at: 95s..99s, reformat: 1 random server, for: 1s..6s}
  - {at: 95s..105s, chance: 50%, crash: leader, for: 500ms..3s}
  - {at: 112s..118s, leave: leader, for: 15s..20s}
  - {at: 112s..120s, times: 1..3, chance: 60%, crash: leader, for: 500ms..3s}
until: 145s
settle: 6m
