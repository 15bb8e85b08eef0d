# Log entries and snapshots are large enough to be compressed and written in parts, while servers crash and lose power.
name: large-snapshots
about: >
  A snapshot's header is written again after its last part. A server that stops in between must start from the snapshot
  before, and one that was down must catch up from a compressed one.
cluster:
  servers: 3
  clients: 15
  config:
    raft_snapshot_threshold: 6
    raft_snapshot_interval: 2s
    raft_trailing_logs: 2
disks: {sync: 2ms..20ms}
files:
  swarm.nomad: |
    job "swarm" {
      group "g" {
        count = 1200
        ephemeral_disk { size = 20 }
        task "t" {
          driver = "raw_exec"
          config { command = "/usr/bin/worker" }
          logs {
            max_files     = 1
            max_file_size = 1
          }
          resources {
            cpu    = 10
            memory = 10
          }
        }
      }
    }
timeline:
  - {at: 8s, crash: 1 random follower, for: 12s}
  - {at: 10s, run: swarm.nomad}
  - {at: 24s, power_loss: 1 random follower, for: 2s}
  - {at: 30s, run: jobs/tally.nomad}
  - {at: 34s, power_loss: leader, for: 2s}
  - {at: 45s, power_loss: servers, for: 2s}
tasks:
  tally: {runs: 2s..10s}
until: 55s
settle: 1m
require: [a snapshot was installed, a log was compacted, a command of a newer level was written]
expect:
  - {job: swarm, running: 1200}
