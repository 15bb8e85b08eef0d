# A cut-off client stops its tasks slowly. Their replacements wait for every delay and timeout of the group, and no longer.
name: slow-stop-while-cut-off
about: >
  The servers wait for stop_on_client_after, the group's shutdown_delay, and the slowest task's shutdown_delay and kill_timeout.
  In each job, another of these is long.
cluster:
  servers: 1
  clients: 2
  config: {min_heartbeat_ttl: 1s, heartbeat_grace: 2s}
tasks:
  "*": {ignores_signals: true}
files:
  only.nomad: |
    variables {
      after       = "5s"
      group_delay = "0s"
      task_delay  = "0s"
      timeout     = "1s"
    }
    job "only" {
      update { max_parallel = 0 }
      group "only" {
        shutdown_delay = var.group_delay
        disconnect { stop_on_client_after = var.after }
        task "slow" {
          driver         = "raw_exec"
          shutdown_delay = var.task_delay
          kill_timeout   = var.timeout
          config { command = "/usr/bin/app" }
        }
        task "quick" {
          driver       = "raw_exec"
          kill_timeout = "1s"
          config { command = "/usr/bin/app" }
        }
      }
    }
timeline:
  - {at: 24s, on: client-2, operator: node eligibility -self -disable}
  - {at: 25s, run: only.nomad, id: after, vars: {after: 25s}}
  - {at: 25s, run: only.nomad, id: group, vars: {group_delay: 20s}}
  - {at: 25s, run: only.nomad, id: task, vars: {task_delay: 20s}}
  - {at: 25s, run: only.nomad, id: timeout, vars: {timeout: 21s}}
  - {at: 28s, on: client-2, operator: node eligibility -self -enable}
  - {at: 35s, partition: client-1 | rest, for: 40s}
until: 76s
expect:
  - {count_of: allocation placed, is: 0, from: 28s, to: 60s}
  - {count_of: allocation placed, is: 4, from: 60s, to: 71s}
  - {always: tasks running <= 8}
require: [an allocation was placed]
