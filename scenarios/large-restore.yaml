# An operator saves and restores a state that is large enough to be compressed, and the leader then crashes.
name: large-restore
about: >
  A compressed snapshot leaves out repeated task resources. A restore must bring back every allocation, so that no task
  is stopped or replaced.
cluster: {servers: 3, clients: 12}
workload: {steps: 0}
files:
  swarm.nomad: |
    job "swarm" {
      group "g" {
        count = 900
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
  - {at: 10s, run: swarm.nomad}
  - {at: 30s, operator: operator snapshot save large.snap, exit: 0}
  - {at: 34s, operator: operator snapshot restore large.snap, exit: 0}
  - {at: 40s, crash: leader, for: 2s}
until: 45s
settle: 1m
require: [a saved state was restored, a command of a newer level was written]
expect:
  - {job: swarm, running: 900}
  - {count_of: allocation placed, is: 0, from: 29s}
