# Each launch of a periodic job waits for the other job's launch of the same time.
name: launch-order
about: The other job's previous launch has long succeeded, and must not count (ORDER), even under a new leader.
cluster: {servers: 3, clients: 1}
files:
  export.nomad: |
    job "export" {
      type = "batch"
      periodic { crons = ["*/20 * * * * * *"] }
      task "export" {
        driver = "raw_exec"
        config { command = "/bin/export" }
      }
    }
  report.nomad: |
    job "report" {
      type = "batch"
      periodic { crons = ["*/20 * * * * * *"] }
      dependency {
        job { name = "export" }
      }
      task "report" {
        driver = "raw_exec"
        config { command = "/bin/report" }
      }
    }
tasks:
  export*: {runs: 4s..8s}
  report*: {runs: 1s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 12s, run: export.nomad}
  - {at: 14s, run: report.nomad}
  - {at: 58s..64s, crash: leader, for: 2s}
  - {at: 95s, stop: report}
  - {at: 95s, stop: export}
until: 100s
require: [a launch met the dependency of another, a leader died]
