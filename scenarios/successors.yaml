# Leaders crash during periodic launches and stalled deployments, and their successors must finish the work.
name: successors
about: >
  A new leader rebuilds its timers from the state, so no launch is repeated (nomad#2721) and no deployment runs for days
  past its deadline (nomad#11267).
cluster:
  servers: 3
  clients: 3
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s, eval_gc_threshold: 1s, batch_eval_gc_threshold: 1s, job_gc_threshold: 1s, job_gc_interval: 1s}
network: {latency: 200us..5ms}
tasks:
  hourly*: {runs: 200ms..1s}
  sweep*: {runs: 200ms..1s}
  wide: {starts_in: 100ms..1s}
workload: {steps: 0, rest: 0s}
files:
  # A repeated launch shows only after its child was garbage collected. The last run of a batch job such as hourly is
  # kept for its logs, but that of a sysbatch job is not.
  jobs/sweep.nomad: |
    job "sweep" {
      type = "sysbatch"
      periodic {
        crons            = ["*/15 * * * * * *"]
        prohibit_overlap = true
      }
      group "sweep" {
        task "sweep" {
          driver = "raw_exec"
          config {
            command = "/usr/bin/sweep"
          }
        }
      }
    }
timeline:
  - {at: 8s, run: jobs/hourly.nomad}
  - {at: 8s, run: jobs/sweep.nomad}
  - {every: 50s, from: 10s, to: 120s, run: jobs/wide.nomad, memory_mb: 100..200}
  - {every: 8s..15s, from: 15s, to: 120s, crash: leader, for: 500ms..4s}
  - {at: 180s, stop: wide}  # a failed deployment never reaches the desired count
until: 190s
settle: 3m
require: [a leader died]
