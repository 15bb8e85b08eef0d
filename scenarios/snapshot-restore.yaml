# An operator saves a snapshot, makes changes and restores the snapshot, while servers crash during these steps.
name: snapshot-restore
about: >
  hashicorp/raft's Restore replaces the leader's state and then sends followers a snapshot, so the leader may crash in
  between. Here the restored state goes through the log. All servers apply it at the same index or none does
  (STATEHASH), and no decision based on the old state is applied to the new one (PLACE, ORPHAN, COUNT).
cluster:
  servers: 3
  clients: 3
  config: {raft_snapshot_threshold: 20, raft_snapshot_interval: 1s, raft_trailing_logs: 5}
network: {latency: 200us..5ms}
disks: {write: 50us..1ms, sync: 1ms..10ms}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 15s, operator: operator snapshot save first.snap, exit: 0}
  - {at: 16s, run: jobs/fleet.nomad, id: gone, count: 3}
  - {every: 300ms..1s, from: 17s, to: 70s, run: jobs/fleet.nomad, id: "w*", count: 0..2}
  - {at: 30s, chance: 50%, stop: fleet}
  - {at: 33s, chance: 50%, crash: 1 random client, for: 5s..20s}
  - {at: 35s, operator: operator snapshot restore first.snap}
  - {at: 35s..35080ms, chance: 70%, crash: leader, for: 1s..5s}
  - {at: 45s, operator: operator snapshot save second.snap}
  - {at: 55s, operator: operator snapshot restore second.snap}
  - {at: 55s..55080ms, chance: 70%, power_loss: leader, for: 1s..5s}
  - {at: 57s, chance: 50%, restart: 1 random server}
  - {at: 80s, operator: operator snapshot restore first.snap}
until: 90s
settle: 6m
expect:
  - {eventually: job fleet running = 4 and job gone live = 0, within: 60s, from: 80s}
  - {at_the_end: job fleet running = 4}
  - {at_the_end: job gone live = 0}
require: [a saved state was restored, a restore was given up, a snapshot was installed]
