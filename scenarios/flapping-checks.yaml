# A check fails five times in a row. Its allocation serves again after 0, 6, 12, 25 and 50 seconds.
name: flapping-checks
about: A restart of the agent does not make a failing allocation serve, and check_restart counts only consecutive failures.
cluster: {servers: 1, clients: 1}
files:
  web.nomad: |
    job "web" {
      group "web" {
        update { min_healthy_time = "1s" }
        restart { delay = "1s" }
        network {
          port "http" {}
        }
        service {
          name     = "web"
          provider = "nomad"
          port     = "http"
          check {
            type     = "tcp"
            interval = "2s"
            timeout  = "1s"
            check_restart { limit = 4 }
          }
        }
        task "web" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
timeline:
  - {at: 22s, run: web.nomad}
  - {at: 30s, fail_checks: web, for: 3s}
  - &serves {at: 36s, operator: "operator api /v1/job/web/allocations?health=true", says: '"Serving":"serving"'}
  - {at: 37s, fail_checks: web, for: 3s}
  - &fails {<<: *serves, at: 45500ms, says: '"Serving":"checks-failing"'}
  - {<<: *serves, at: 49s}
  - {at: 50s, fail_checks: web, for: 3s}
  - {<<: *fails, at: 64500ms}
  - {<<: *serves, at: 68s}
  - {at: 69s, fail_checks: web, for: 3s}
  - {<<: *fails, at: 96500ms}
  - {<<: *serves, at: 100s}
  - {at: 101s, fail_checks: web, for: 3s}
  - {<<: *fails, at: 153500ms}
  - {<<: *serves, at: 157s}
  - {at: 157s, operator: &restarts "job allocs -t '{{range .}}{{.TaskStates.web.Restarts}} restarts{{end}}' web", says: 0 restarts}
  - {at: 158s, fail_checks: web, for: 20s}
  - {at: 161s, restart: client-1}
  - {<<: *fails, at: 162s..166s}
  - {at: 166s, operator: *restarts, says: 0 restarts}
  - {at: 176s, operator: *restarts, says: 1 restarts}
until: 177s
expect:
  - {count_of: allocation placed, is: 1}
require: [a task was started again because of its checks]
