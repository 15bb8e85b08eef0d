# Tasks end in every way, and a restart policy is changed in place. The events and the times must follow the manual.
name: task-endings
about: >
  The count of attempts resets after its interval, and mode "delay" waits for that. A restart of the agent neither
  ends that wait nor extends max_run_duration, after which no poststop task runs.
cluster: {servers: 1, clients: 1}
files:
  policy.nomad: |
    variable "attempts" { default = 1 }
    variable "mode" { default = "fail" }
    variable "interval" { default = "1m" }
    job "policy" {
      update { max_parallel = 0 }
      group "policy" {
        restart {
          attempts = var.attempts
          mode     = var.mode
          interval = var.interval
          delay    = "1s"
        }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        task "main" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
  endings.nomad: |
    job "endings" {
      type = "batch"
      reschedule { attempts = 0 }
      dynamic "group" {
        for_each = ["sibling", "leader", "sidecar", "memory", "limit"]
        labels   = [group.value]
        content {
          restart { attempts = 0 }
          max_run_duration = group.value == "limit" ? "30s" : "1h"
          dynamic "task" {
            for_each = [group.value]
            labels   = [task.value]
            content {
              driver = "exec"
              leader = task.value == "leader"
              config { command = "/usr/bin/app" }
              resources { memory = 50 }
            }
          }
          task "other" {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            dynamic "lifecycle" {
              for_each = group.value == "sidecar" ? [1] : []
              content {
                hook    = "poststart"
                sidecar = true
              }
            }
          }
          task "tidy" {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            lifecycle { hook = "poststop" }
          }
        }
      }
    }
tasks:
  endings/sibling: {runs: 1s, exit_code: 3}
  endings/leader: {runs: 1s}
  endings/sidecar: {runs: 1s}
  endings/memory: {runs: 1s, memory_mb: 80}
  endings/limit: {runs: 1h}
  endings/other: {runs: 1h}
  endings/tidy: {runs: 100ms}
  rare: {runs: 12s}
  delayed: {runs: 1s, exit_code: 1}
  raised: {runs: 8s, exit_code: 1}
timeline:
  - {at: 22s, run: endings.nomad}
  - {at: 22s, run: policy.nomad, id: rare, vars: {interval: 10s}}
  - {at: 22s, run: policy.nomad, id: delayed, vars: {mode: delay, interval: 30s}}
  - {at: 22s, run: policy.nomad, id: raised}
  - {at: 33s, run: policy.nomad, id: raised, vars: {attempts: "3"}}
  - {at: 42s..44s, restart: client-1}
  - at: 51s
    operator: &endings >-
      job allocs -t '{{range .}}{{.TaskGroup}} {{.ClientStatus}}{{range $name, $task := .TaskStates}}; {{$name}}
      {{- range .Events}}, {{.DisplayMessage}}{{end}}{{end}}{{println}}{{end}}' endings
    matches:
      - 'sibling failed; other[^;]*sibling "sibling" failed[^;]*successfully killed; sibling[^;]*Exit Code: 3[^;]*; tidy[^;]*Exit Code: 0'
      - "leader complete; leader[^;]*; other[^;]*Leader Task in Group dead[^;]*; tidy[^;]*Exit Code: 0"
      - "sidecar complete; other[^;]*Main tasks in the group died[^;]*; sidecar[^;]*; tidy[^;]*Exit Code: 0"
      - "memory failed; memory[^;]*OOM Killed"
      - limit running
  - at: 52s
    operator: &policies "alloc status -t '{{range .}}{{.JobID}} {{.ClientStatus}} {{range .TaskStates}}{{.Restarts}}{{end}}, {{end}}'"
    says: [delayed pending 2, raised running 3]
  - {at: 54s, operator: *endings, says: limit complete, matches: "(?m)^limit.*; tidy(, Task received by client|, Building Task Directory|, Sent.*killing|, Task successfully killed)*$"}
  - {at: 65s, operator: *policies, says: [delayed pending 4, raised failed 3, rare running 3]}
until: 66s
converges: false
expect:
  - {count_of: allocation placed, is: 8}
require: [a poststop task started after all others, a restarted client looked for its tasks]
