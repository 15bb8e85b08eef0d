# A replacement waits for an allocation whose poststop task fails again and again. The job must be shown as stalled.
name: stalled-behind-poststop
about: >
  Each restart of the poststop task changes the stopped allocation, but is no progress. The allocation has no process to
  stop either, so its kill_timeout does not delay the problem.
cluster: {servers: 1, clients: 1}
files:
  untidy.nomad: |
    job "untidy" {
      update { stagger = "5s" }
      group "g" {
        restart {
          attempts = 1
          interval = "20s"
          delay    = "5s"
          mode     = "delay"
        }
        task "work" {
          driver       = "raw_exec"
          kill_timeout = "30s"
          config { command = "/usr/bin/worker" }
        }
        task "tidy" {
          driver = "raw_exec"
          lifecycle { hook = "poststop" }
          config { command = "/usr/bin/tidy" }
        }
      }
    }
tasks:
  untidy@0/tidy: {runs: 10ms, exits: [1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 0]}
timeline:
  - {at: 8s, run: untidy.nomad}
  - {at: 30s, run: untidy.nomad, env: {RELEASE: "2"}}
  - {at: 110s, operator: operator problems, says: [has not started, which has not stopped]}
until: 111s
expect:
  - {job: untidy, running: 1}
require: [an allocation was placed]
