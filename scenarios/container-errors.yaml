# Containers and their checks go wrong in ways that only the client can find, and a pull takes minutes.
name: container-errors
about: Each task tells why it fails or waits. A script that hangs in a container fails its check at the timeout.
cluster:
  servers: 1
  clients: 1
  config:
    min_heartbeat_ttl: 1m
    plugin:
      docker: {config: {auth: {config: /etc/missing.json}}}
      nomad-driver-podman: {config: {gc: {container: true}}}
files:
  app.nomad: |
    variable "driver" { default = "docker" }
    variable "image" { default = "shop/app:1" }
    variable "soft" { default = true }
    variable "host" { default = "gate:host-gateway" }
    variable "script" { default = "echo fine" }
    job "app" {
      group "app" {
        update { max_parallel = 0 }
        restart { attempts = 0 }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        network { mode = "bridge" }
        service {
          name     = "${NOMAD_JOB_ID}"
          provider = "nomad"
          address  = "app.example.com"
          port     = "8080"
        }
        task "app" {
          driver = var.driver
          config {
            image          = var.image
            auth_soft_fail = var.soft
            extra_hosts    = [var.host]
          }
          service {
            name     = "checked"
            provider = "nomad"
            check {
              type     = "script"
              command  = "sh"
              args     = ["-c", var.script]
              interval = "30s"
              timeout  = "1s"
            }
          }
        }
      }
    }
images:
  registry.k8s.io/*: {present: true}
  shop/app:1: {present: true}
  shop/huge:1: {pulls_in: 130s}
timeline:
  - {at: 22s, run: app.nomad, id: hangs, vars: {script: sleep 5}}
  - {at: 22s, run: app.nomad, id: podman, vars: {driver: podman}}
  - {at: 22s, run: app.nomad, id: login, vars: {image: "shop/private:1", soft: "false"}}
  - {at: 22s, run: app.nomad, id: hosts, vars: {host: "gate:nowhere"}}
  - {at: 22s, run: app.nomad, id: huge, vars: {image: "shop/huge:1"}}
  - {at: 30s, operator: "job allocs -t '{{(index . 0).ID}}' hangs", keep: HANGS}
  - {at: 30s, operator: "job allocs -t '{{(index . 0).ID}}' podman", keep: PODMAN}
  - {at: 30s, operator: service info podman, says: "app.example.com:8080"}
  - {at: 55s, operator: "alloc checks ${HANGS}", says: [failure, deadline exceeded]}
  - {at: 55s, operator: "alloc checks ${PODMAN}", says: [success, fine]}
  - {at: 56s, stop: hangs}
  - {at: 56s, stop: podman}
  - at: 160s
    operator: "alloc status -t '{{range .}}{{.JobID}} {{.ClientStatus}}{{range .TaskStates.app.Events}}, {{.DisplayMessage}}{{end}}{{println}}{{end}}'"
    matches:
      - login failed.*Failed to open auth config file
      - hosts failed.*invalid IP address "gate:nowhere"
      - huge running.*image pull progress
until: 161s
converges: false
expect:
  - {count_of: allocation failed, is: 2}
require: [a container started]
