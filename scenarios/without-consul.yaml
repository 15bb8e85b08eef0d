# Jobs with Consul services run on a client that has no Consul, and that runs their checks itself.
name: without-consul
about: The checks count for deployments and for serving, also after a restart of the agent, but check_restart has no effect.
cluster: {servers: 1, clients: 1}
files:
  app.nomad: |
    variable "type" {}
    job "app" {
      group "app" {
        update {
          min_healthy_time = "1s"
          healthy_deadline = "10s"
        }
        network {
          port "http" {}
        }
        task "app" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          service {
            name = "app"
            port = "http"
            check {
              type     = var.type
              path     = var.type == "http" ? "/health" : ""
              command  = var.type == "script" ? "/usr/bin/check" : ""
              interval = "2s"
              timeout  = "1s"
              check_restart { limit = 1 }
            }
          }
        }
      }
    }
tasks:
  sick-*: {never_healthy: true}
timeline:
  - {at: 22s, run: app.nomad, id: http, vars: {type: http}}
  - {at: 22s, run: app.nomad, id: grpc, vars: {type: grpc}}
  - {at: 22s, run: app.nomad, id: script, vars: {type: script}}
  - {at: 22s, run: app.nomad, id: sick-http, vars: {type: http}}
  - {at: 22s, run: app.nomad, id: sick-script, vars: {type: script}}
  - &verdicts
    at: 36s
    operator: "alloc status -t '{{range .}}<{{.JobID}} {{.DeploymentStatus.Healthy}} {{.TaskStates.app.Restarts}}>{{end}}'"
    says: [<http true 0>, <grpc true 0>, <script true 0>, <sick-http false 0>, <sick-script false 0>]
  - {at: 37s..39s, restart: client-1}
  - {at: 44s, operator: &http "operator api /v1/job/http/allocations?health=true", says: '"serving"'}
  - {at: 45s, fail_checks: http, for: 6s}
  - {at: 45s, fail_checks: script, for: 6s}
  - {at: 50s, operator: *http, says: checks-failing}
  - {at: 50s, operator: "operator api /v1/job/script/allocations?health=true", says: checks-failing}
  - {at: 58s, operator: *http, says: '"serving"'}
  - {<<: *verdicts, at: 58s}
until: 59s
converges: false
expect:
  - {count_of: allocation placed, is: 5}
require: [a restarted client looked for its tasks]
