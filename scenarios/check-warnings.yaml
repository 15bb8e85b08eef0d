# Script checks warn and fail under each on_update and check_restart setting.
name: check-warnings
about: A warning fails a deployment and restarts a task, unless the job ignores warnings. A script that hangs is critical.
cluster: {servers: 1, clients: 1, consul: true}
files:
  app.nomad: |
    variable "script" { default = "false" }
    variable "on_update" { default = "require_healthy" }
    variable "limit" { default = 0 }
    job "app" {
      group "app" {
        update {
          min_healthy_time = "1s"
          healthy_deadline = "12s"
        }
        restart {
          attempts = 1
          delay    = "1s"
        }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        task "app" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          service {
            name = "app"
            check {
              type      = "script"
              command   = "sh"
              args      = ["-c", var.script]
              interval  = "2s"
              timeout   = "1s"
              on_update = var.on_update
              dynamic "check_restart" {
                for_each = var.limit > 0 ? [var.limit] : []
                content {
                  limit           = check_restart.value
                  ignore_warnings = var.on_update == "ignore_warnings"
                }
              }
            }
          }
        }
      }
    }
timeline:
  - {at: 22s, run: app.nomad, id: warns}
  - {at: 22s, run: app.nomad, id: restarts, vars: {limit: "2"}}
  - {at: 22s, run: app.nomad, id: tolerates, vars: {on_update: ignore_warnings, limit: "2"}}
  - {at: 22s, run: app.nomad, id: fails, vars: {on_update: ignore_warnings, script: exit 2}}
  - {at: 22s, run: app.nomad, id: hangs, vars: {on_update: ignore_warnings, script: sleep 5}}
  - {at: 22s, run: app.nomad, id: ignores, vars: {on_update: ignore, script: exit 2}}
  - &verdicts
    at: 42s
    operator: "alloc status -t '{{range .}}{{.JobID}} {{.ClientStatus}} {{.DeploymentStatus.Healthy}} {{.TaskStates.app.Restarts}}, {{end}}'"
    says:
      - warns running false 0
      - restarts failed false 1
      - tolerates running true 0
      - fails running false 0
      - hangs running false 0
      - ignores running true 0
  - {at: 42s, operator: job allocs -json warns, says: "Services not healthy by deadline: app"}
  - {at: 43s..45s, restart: client-1}
  - {<<: *verdicts, at: 55s}
until: 56s
converges: false
expect:
  - {count_of: allocation placed, is: 6}
require: [a task was started again because of its checks]
