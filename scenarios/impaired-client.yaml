# Identities and templates change while a client's disk is full or hangs, and while its agent lacks descriptors.
name: impaired-client
about: >
  A running task is not restarted until the disk takes writes again, and then exactly once. A change_script that could not be
  started is run later.
cluster: {servers: 1, clients: 1}
variables:
  nomad/jobs/app: {restarted: a, scripted: a}
files:
  app.nomad: |
    job "app" {
      group "app" {
        dynamic "task" {
          for_each = { restarted = "restart", scripted = "script" }
          labels   = [task.key]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            template {
              data        = "{{ (nomadVar \"nomad/jobs/app\").${task.key} }}"
              destination = "secrets/value"
              change_mode = task.value
              splay       = "4s"
              wait {
                min = "1s"
                max = "1s"
              }
              dynamic "change_script" {
                for_each = task.value == "script" ? [1] : []
                content {
                  command       = "/bin/true"
                  fail_on_error = true
                }
              }
            }
          }
        }
        task "identity" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          identity {
            name          = "aws"
            aud           = ["aws"]
            file          = true
            filepath      = "local/token"
            ttl           = "3m"
            change_mode   = "signal"
            change_signal = "SIGUSR1"
          }
        }
      }
    }
timeline:
  - {at: 22s, run: app.nomad}
  - {at: 25s, operator: "job allocs -t '{{(index . 0).ID}}' app", keep: ID}
  - {at: 25s, operator: &token alloc fs -job app identity/local/token, keep: TOKEN}
  - {at: 30s, disk_full: client-1, for: 15s}
  - {at: 31s..33s, operator: var put -force nomad/jobs/app restarted=b scripted=a}
  - at: 44s
    operator: &tasks >-
      alloc status -t '{{range $name, $task := .TaskStates}}{{$name}} {{.Restarts}}
      {{- range .Events}}{{if eq .Type "Signaling" "Task hook message"}}+{{end}}{{end}}, {{end}}' ${ID}
    says: identity 0, restarted 0, scripted 0,
  - {at: 44s, operator: job allocs -json app, says: Restart postponed until the disk takes writes}
  - {at: 56s, operator: *tasks, says: "identity 0, restarted 1, scripted 0,"}
  - {at: 57s, disk_hang: client-1, for: 20s}
  - {at: 58s, operator: var put -force nomad/jobs/app restarted=c scripted=a}
  - {at: 76s, operator: &node "node status -self -t '{{index . \"Impairment\"}}'", on: client-1, says: its disk is not responding}
  - {at: 76s, operator: *tasks, says: "restarted 1,"}
  - {at: 85s, operator: *node, on: client-1, omits: its disk is not responding}
  - {at: 85s, operator: *tasks, says: "restarted 2,"}
  # These two faults begin between the write of a file and its action.
  - {at: 86s, operator: var put -force nomad/jobs/app restarted=c scripted=b}
  - {at: 87100ms, no_descriptors: client-1, for: 5s}
  - {at: 93s, operator: var put -force nomad/jobs/app restarted=d scripted=b}
  - {at: 94100ms, trouble: files, fails: 100%, for: 5s}
  - {at: 107s, operator: *tasks, says: "identity 0, restarted 3, scripted 0+,"}
  # The identity is due at 112 s. The agent restarts before it can write the new one.
  - {at: 108s, disk_full: client-1, for: 16s}
  - {at: 118s, operator: *token, says: "${TOKEN}"}
  - {at: 119s, crash: client-1, for: 6s}
  - {at: 135s, operator: *token, omits: "${TOKEN}"}
  - {at: 135s, operator: *tasks, says: "identity 0+, restarted 3, scripted 0+,"}
until: 136s
expect:
  - {count_of: allocation placed, is: 1}
  - {never: allocation failed}
require: [a template's change was acted on, a restarted client looked for its tasks]
