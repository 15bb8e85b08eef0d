# A client returns after its allocations were replaced, and each group keeps the copy that its `reconcile` setting names.
name: reconnect-choices
about: The expected copies follow the table of the disconnect block in docs/jobs/failures.md. Each group's name ends in its winner's node.
cluster:
  servers: 1
  clients: [{name: [a, b]}]
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s}
tasks:
  copies/longest-b: {runs: 30s}
files:
  copies.nomad: |
    job "copies" {
      update { max_parallel = 0 }
      dynamic "group" {
        # The setting, and the node that the group prefers.
        for_each = {
          original-a = ["keep_original", "b"], replacement-b = ["keep_replacement", "a"], score-a = ["best_score", "a"],
          score-b = ["best_score", "b"], longest-a = ["longest_running", "b"], longest-b = ["longest_running", "a"],
        }
        labels = [group.key]
        content {
          reschedule { delay = "1s" }
          disconnect {
            lost_after = "1h"
            reconcile  = group.value[0]
          }
          affinity {
            attribute = "${node.unique.name}"
            value     = group.value[1]
          }
          restart {
            attempts = 100
            delay    = "100ms"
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
  - {at: 28s, operator: node eligibility -self -disable, "on": b}
  - {at: 28.4s, run: copies.nomad}
  - {at: 29s, operator: node eligibility -self -enable, "on": b}
  - {at: 48s..50s, partition: a | rest, for: 13s}
  - at: 78s
    operator: job allocs -t '{{range .}}{{if eq .DesiredStatus "run"}}{{.TaskGroup}} on {{.NodeName}}, {{end}}{{end}}' copies
    says: [original-a on a, replacement-b on b, score-a on a, score-b on b, longest-a on a, longest-b on b]
    omits: [-a on b, -b on a]
until: 79s
expect:
  - {eventually: tasks running = 12, from: 50s, within: 11s}
  - {job: copies, running: 6}
require: [an allocation was stopped]
