# Disks are slow: a sync can outlast an election timeout, and a snapshot is due before the last one is stored.
name: busy-disks
about: >
  The next term begins while a vote is still being written, and entries, votes and two snapshots queue behind each
  other. Fast disks never show these cases.
cluster:
  servers: 3
  clients: 2
  config: {raft_snapshot_threshold: 4, raft_snapshot_interval: 100ms, raft_trailing_logs: 2}
disks: {write: 1ms..20ms, sync: 100ms..900ms}
timeline:
  - {at: 15s, run: jobs/fleet.nomad, count: 4}
  - {every: 300ms..1500ms, from: 16s, to: 60s, run: jobs/fleet.nomad, id: "w*", count: 0}
  - {every: 6s..12s, from: 18s, to: 60s, crash: leader, for: 200ms..4s}
  - {every: 10s..20s, from: 20s, to: 60s, power_loss: 1 random server, for: 1s..3s}
swarm: {draw: {disks.sync: [100ms..900ms, 600ms..1500ms]}}
until: 65s
settle: 6m
expect: [{job: fleet, running: 4}]
require: [a server died with entries on their way to the disk, a leader died]
