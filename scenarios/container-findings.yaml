# A container opens its port late and fails its image's health check for a while. Later its engine shuts down for a minute.
name: container-findings
about: >
  A finding is told once, and withdrawn when it ends. Of the allocations that the engine stops, only a service without a sticky
  disk is replaced.
cluster: {servers: 1, clients: 1}
files:
  web.nomad: |
    job "web" {
      group "web" {
        restart { delay = "1s" }
        network {
          port "http" { to = 80 }
        }
        service {
          name     = "web"
          provider = "nomad"
          port     = "http"
          check {
            type     = "tcp"
            interval = "5s"
            timeout  = "1s"
          }
        }
        task "app" {
          driver = "docker"
          config {
            image = "shop/checked:1"
            ports = ["http"]
          }
        }
      }
    }
  app.nomad: |
    variable "type" { default = "service" }
    job "app" {
      type = var.type
      group "app" {
        restart {
          attempts = 0
          delay    = "1s"
        }
        ephemeral_disk { sticky = var.type == "service" }
        task "app" {
          driver = "docker"
          config { image = "shop/app:1" }
        }
      }
    }
images:
  shop/checked:1: {present: true, health_check: true}
  shop/app:1: {present: true}
tasks:
  web: {healthy_after: 20s}
  batch: {runs: 1h}
timeline:
  - {at: 22s, run: web.nomad}
  - {at: 22s, run: app.nomad, id: sticky}
  - {at: 22s, run: app.nomad, id: system, vars: {type: system}}
  - {at: 22s, run: app.nomad, id: batch, vars: {type: batch}}
  - at: 41s
    operator: &events "job allocs -t '{{range .}}{{range .TaskStates.app.Events}}{{.DisplayMessage}}; {{end}}{{end}}' web"
    says: Task started by client; A check cannot reach port 80. The container listens on no TCP port;
  - {at: 50s, operator: *events, says: no TCP port; The container answers on port 80;, omits: health check}
  - {at: 51s, fail_checks: web, for: 35s}
  - {at: 85s, operator: *events, says: The image's health check fails with exit code 1;, omits: passes}
  - {at: 86s..88s, restart: client-1}
  - {at: 120s, operator: *events, says: The image's health check passes;}
  - {at: 121s..123s, engine_restart: client-1, for: 60s}
  - at: 150s
    operator: &allocs "alloc status -t '{{range .}}<{{.JobID}} {{.DesiredStatus}} {{.ClientStatus}}>{{end}}'"
    says: [<web run pending>, <sticky run pending>, <system run pending>, <batch run pending>]
  - {at: 175s, operator: *allocs, says: [<sticky run pending>, <system run pending>, <batch run pending>]}
  - {at: 200s, operator: *allocs, says: [<web run running>, <sticky run running>, <system run running>, <batch run running>]}
until: 201s
converges: false
expect:
  - {count_of: allocation placed, is: 0, from: 30s, to: 150s}
  - {count_of: allocation placed, is: 5}
  - {never: allocation failed}
require: [the container engine could not be reached]
