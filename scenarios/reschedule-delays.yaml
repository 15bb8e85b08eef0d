# Services that always fail are rescheduled with each delay function, up to their limits, while the agent restarts.
name: reschedule-delays
about: The delays and attempts follow docs/jobs/failures.md. Each allocation records the delays of those before it.
cluster: {servers: 1, clients: 1, shape: single}
tasks:
  failing/steady: {runs: 5s, exit_code: 1}
  failing: {runs: 100ms, exit_code: 1}
files:
  failing.nomad: |
    job "failing" {
      update { max_parallel = 0 }
      dynamic "group" {
        # The delay function, max_delay and attempts.
        for_each = {
          constant = ["constant", "1m", 2], doubled = ["exponential", "5s", 4], fibonacci = ["fibonacci", "1m", 5],
          steady = ["exponential", "3s", 4],
        }
        labels = [group.key]
        content {
          restart { attempts = 0 }
          reschedule {
            unlimited      = false
            interval       = "1h"
            delay          = "1s"
            delay_function = group.value[0]
            max_delay      = group.value[1]
            attempts       = group.value[2]
          }
          dynamic "task" {
            for_each = [group.key]
            labels   = [task.value]
            content {
              driver = "raw_exec"
              config { command = "/bin/app" }
            }
          }
        }
      }
    }
timeline:
  - {at: 12s, run: failing.nomad}
  - {at: 14s..16s, restart: server-1}
  - &delays
    at: 60s
    operator: >-
      job allocs -t '{{range .}}{{if not .NextAllocation}}{{.TaskGroup}}:{{range .RescheduleTracker.Events}} {{.Delay}}{{end}};
      {{end}}{{end}}' failing
    says: ['constant: 1s 1s;', 'doubled: 1s 2s 4s 5s;', 'fibonacci: 1s 1s 2s 3s 5s;', 'steady: 1s 2s 1s 2s;']
  - {at: 60.2s, operator: job eval -detach failing}
  - {at: 61s, operator: "job allocs -t '{{len .}} allocations' failing", says: 19 allocations}
  - {at: 61s, operator: 'operator api /v1/jobs/health?job=failing', says: ['"Label":"failed"', At least 5 earlier allocations failed too]}
  - {at: 61.2s, operator: job eval -detach -force-reschedule failing}
  - {at: 70s, operator: "job allocs -t '{{len .}} allocations' failing", says: 23 allocations}
  # A job that is stopped and started has its attempts again.
  - {at: 70.2s, operator: job stop -detach failing}
  - {at: 70.4s, operator: job start -detach failing}
  - {at: 71s, operator: "job allocs -t '{{range .}}{{if eq .JobVersion 2}}{{.TaskGroup}} {{end}}{{end}}' failing", says: [constant, doubled, fibonacci, steady]}
  - {at: 71.2s, operator: job stop -detach failing}
until: 72s
require: [an allocation failed]
