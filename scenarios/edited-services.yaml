# The tags, meta and checks of running services are updated in place, while Consul goes down and the agent restarts.
name: edited-services
about: >
  Consul and the servers must list what the current version says, and nothing of earlier ones. A template in another job reads
  Consul, and shares its query with a job that stops.
cluster: {servers: 1, clients: 1, consul: true}
files:
  web.nomad: |
    variable "colour" { default = "red" }
    variable "checks" { default = "ready" }
    job "web" {
      update { max_parallel = 0 }
      group "web" {
        network {
          port "http" {}
        }
        service {
          name = "web"
          port = "http"
          tags = [var.colour]
          meta { colour = var.colour }
          check {
            name     = var.checks
            type     = "script"
            task     = "web"
            command  = "/usr/bin/check"
            interval = "30s"
            timeout  = "1s"
          }
        }
        service {
          name = var.colour
          port = "http"
        }
        service {
          name = "own"
          port = "http"
          meta { colour = var.colour }
        }
        task "web" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
      group "api" {
        network {
          port "http" {}
        }
        service {
          name     = "api"
          provider = "nomad"
          port     = "http"
          tags     = [var.colour]
          check {
            name                     = var.checks
            type                     = "http"
            path                     = "/${var.colour}"
            interval                 = "2s"
            timeout                  = "1s"
            failures_before_critical = 4
            success_before_passing   = 4
          }
        }
        task "api" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
  reader.nomad: |
    job "reader" {
      group "reader" {
        task "reader" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          template {
            destination = "local/view"
            change_mode = "noop"
            wait {
              min = "100ms"
              max = "1s"
            }
            data = <<-EOT
              web={{ range service "web|any" }}{{ .Tags }} {{ .ServiceMeta.colour }}{{ range .Checks }} {{ .Name }} {{ .Status }}{{ end }}{{ end }};
              own={{ range service "own" }}{{ .ServiceMeta.colour }}{{ end }};
              red={{ len (service "red") }} blue={{ len (service "blue") }};
            EOT
          }
        }
      }
    }
timeline:
  - {at: 22s, run: web.nomad}
  - {at: 22s, run: reader.nomad}
  - {at: 22s, run: reader.nomad, id: other}
  - {at: 36s, operator: &view alloc fs -job reader reader/local/view, says: ["web=[red] red ready passing;", own=red;, red=1 blue=0;]}
  - {at: 36s, operator: "job allocs -t '{{range .}}{{if eq .TaskGroup \"api\"}}{{.ID}}{{end}}{{end}}' web", keep: API}
  - {at: 37s, stop: other}
  - {at: 39s, run: web.nomad, vars: {colour: blue}}
  - {at: 48s, operator: *view, says: ["web=[blue] blue ready passing;", own=blue;, red=0 blue=1;]}
  - {at: 48s, operator: service info api, says: "[blue]"}
  - {at: 49s, consul_away: client-1, for: 5s}
  - {at: 50s, run: web.nomad, vars: {checks: alive}}
  - {at: 76s, operator: *view, says: ["web=[red] red alive passing;", own=red;, red=1 blue=0;]}
  - {at: 76s, operator: &checks "alloc checks -t '<{{range .}}{{.Check}} {{.Status}}{{end}}>' ${API}", says: <alive success>}
  # The job changes while the agent is down.
  - {at: 77s, crash: client-1, for: 2s}
  - {at: 78s, run: web.nomad, vars: {colour: blue}}
  - {at: 94s, operator: *view, says: ["web=[blue] blue ready passing;", own=blue;, red=0 blue=1;]}
  # A check changes its status only after four equal results.
  - {at: 95s, fail_checks: web, instances: 2, for: 14s}
  - {at: 100s, operator: *checks, says: <ready success>}
  - {at: 106s, operator: *checks, says: <ready failure>}
  - {at: 114s, operator: *checks, says: <ready failure>}
  - {at: 119s, operator: *checks, says: <ready success>}
  # A check that the agent cannot run keeps its status.
  - {at: 120s, no_descriptors: client-1, for: 12s}
  - {at: 131s, operator: *checks, on: client-1, says: <ready success>}
  - {at: 134s, stop: web}
  - {at: 142s, operator: *view, says: [web=;, own=;, red=0 blue=0;]}
until: 143s
expect:
  - {count_of: allocation placed, is: 4}
  - {never: allocation failed}
require: [a template was written, a restarted client looked for its tasks]
