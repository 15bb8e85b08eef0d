# A database with a sticky volume is stopped, garbage collected and run again, while one machine or the other is ineligible.
name: sticky-collected
about: >
  A claim outlives the collection of its job and a restart of the servers. The database returns to its volume or waits for
  it, and never starts on the other machine's empty one. The claim stays visible while the job is gone.
cluster:
  servers: 3
  clients: 2
  config: {min_heartbeat_ttl: 2s, job_gc_interval: 3s, job_gc_threshold: 2s, raft_snapshot_threshold: 8, raft_snapshot_interval: 2s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 15s, operator: volume create volumes/host.hcl, exit: 0}
  - {at: 20s, operator: volume create volumes/host.hcl, exit: 0}
  - {at: 25s, run: jobs/sticky-database.nomad}
  - {at: 35s, stop: db}
  - {at: 50s, crash: leader, for: 500ms..4s}
  - {at: 64s, operator: job status db, exit: 1}
  - {at: 65s, operator: volume claim list, says: ledger}
  - {at: 66s, drain: client-1, for: 25s}
  - {at: 70s, run: jobs/sticky-database.nomad}
  - {at: 80s, stop: db}
  - {at: 96s, drain: client-2, for: 14s}
  - {at: 100s, run: jobs/sticky-database.nomad}
until: 120s
expect:
  - {job: db, running: 1}
require: [a task started with a host volume]
