# A job is updated in place twice. Its allocation must prove its health again each time, and fails to when its check fails.
name: health-in-place
about: A verdict belongs to one deployment. The client still has the earlier verdict when the update arrives.
cluster: {servers: 1, clients: 1, shape: single}
files:
  web.nomad: |
    variable "tag" {}
    job "web" {
      group "web" {
        update {
          min_healthy_time  = "4s"
          healthy_deadline  = "8s"
          progress_deadline = "9s"
        }
        network {
          port "http" {}
        }
        service {
          name     = "web"
          provider = "nomad"
          port     = "http"
          tags     = [var.tag]
          check {
            type     = "tcp"
            interval = "1s"
            timeout  = "1s"
          }
        }
        task "web" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
timeline:
  - {at: 25s, run: web.nomad, vars: {tag: one}}
  - &status {at: 33s, operator: operator api /v1/job/web/deployment, says: ['"JobVersion":0', '"Status":"successful"']}
  - {at: 34s..35s, run: web.nomad, vars: {tag: two}}
  - {<<: *status, at: 37s..37.9s, says: ['"JobVersion":1', '"Status":"running"', '"HealthyAllocs":0']}
  - {<<: *status, at: 42s, says: ['"JobVersion":1', '"Status":"successful"', '"HealthyAllocs":1']}
  - {at: 43s, run: web.nomad, vars: {tag: three}}
  - {at: 43.5s..45s, fail_checks: web, for: 12s}
  - {<<: *status, at: 54s, says: ['"JobVersion":2', '"Status":"failed"', '"HealthyAllocs":0', '"UnhealthyAllocs":1']}
until: 58s
expect:
  - {count_of: allocation placed, is: 1, to: 50s}
require: [an allocation was placed]
