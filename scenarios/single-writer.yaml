# Two jobs compete for a dynamic host volume and a CSI volume, while leaders and clients crash.
name: single-writer
about: >
  A single-writer volume never has two writers: the next one starts only when the tasks of the one before have ended, however
  slowly they stop. No claim is left behind, so that the job that stays gets both volumes in the end.
cluster:
  servers: 3
  clients: 3
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s}
tasks:
  ledger/*: {stops_in: 10ms..4s}
  audit/*: {stops_in: 10ms..4s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/storage.nomad}
  - {at: 40s, operator: volume create volumes/host.hcl, exit: 0}
  - {at: 40s, operator: volume create volumes/csi.hcl, exit: 0}
  - {every: 5s..15s, from: 42s, to: 120s, run: jobs/ledger.nomad, memory_mb: 16..64}
  - {every: 5s..15s, from: 42s, to: 120s, run: jobs/audit.nomad, memory_mb: 16..64}
  - {every: 10s..20s, from: 58s, to: 120s, stop: ledger}
  - {every: 10s..20s, from: 58s, to: 120s, stop: audit}
  - {every: 10s..25s, from: 45s, to: 120s, crash: leader, for: 500ms..4s}
  - {every: 10s..25s, from: 45s, to: 120s, crash: 1 random client, for: 200ms..12s}
  - {every: 20s..50s, from: 45s, to: 120s, power_loss: 1 random client, for: 1s..12s}
  - {at: 140s, stop: audit}
  - {at: 141s, run: jobs/ledger.nomad}
until: 150s
settle: 5m
expect:
  - {job: ledger, running: 2}
require: [a host volume went to another writer, a CSI volume went to another writer, a leader died]
