# Services use each address_mode with both providers, while the agent restarts, the machine reboots and a canary is promoted.
name: service-addresses
about: A service is listed with the address and port that its mode selects, and a canary with its own tags and meta.
cluster:
  servers: 1
  consul: true
  clients: [{machine: {attributes: {unique.network.ip-address: 192.168.1.20}}}]
files:
  web.nomad: |
    variable "build" { default = "1" }
    job "web" {
      group "bridged" {
        network {
          mode = "bridge"
          port "http" {
            static = 8080
            to     = 80
          }
        }
        dynamic "service" {
          for_each = {
            auto     = { mode = "auto", address = "", port = "http" }
            inner    = { mode = "alloc", address = "", port = "http" }
            numbered = { mode = "alloc", address = "", port = "81" }
            custom   = { mode = "auto", address = "web.example.com", port = "http" }
          }
          content {
            name         = service.key
            provider     = "nomad"
            address_mode = service.value.mode
            address      = service.value.address
            port         = service.value.port
          }
        }
        task "app" {
          driver = "exec"
          config { command = "/usr/bin/app" }
        }
      }
      group "container" {
        network {
          port "http" {
            static = 8081
            to     = 80
          }
        }
        task "app" {
          driver = "docker"
          config {
            image = "shop/app:1"
            ports = ["http"]
          }
          dynamic "service" {
            for_each = ["auto", "driver"]
            content {
              name         = "container-${service.value}"
              provider     = "nomad"
              address_mode = service.value
              port         = "http"
            }
          }
        }
      }
      group "consul" {
        update {
          canary           = 1
          min_healthy_time = "1s"
        }
        network {
          port "http" {}
        }
        service {
          name        = "shop"
          port        = "http"
          tags        = ["live"]
          canary_tags = ["trial"]
          meta { role = "live-${var.build}" }
          canary_meta { role = "trial-${var.build}" }
          weights {
            passing = 5
            warning = 2
          }
          tagged_addresses {
            lan = "10.9.9.9:81"
            wan = "lb.example.com:443"
          }
        }
        task "app" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          env { BUILD = var.build }
        }
      }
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
              {{ range nomadServices }}{{ range nomadService .Name }}<{{ .Name }} {{ .Address }}:{{ .Port }}>{{ end }}{{ end }}
              {{ range service "shop" }}<{{ .Tags }} {{ .ServiceMeta.role }} {{ .Address }} {{ .Weights }} {{ .ServiceTaggedAddresses }}>{{ end }}
            EOT
          }
        }
      }
    }
images: {"*": {present: true}}
timeline:
  - {at: 22s, run: web.nomad}
  - &addresses
    at: 32s
    operator: &view alloc fs -job -group reader web reader/local/view
    says:
      - <auto 192.168.1.20:8080>
      - <custom web.example.com:8080>
      - <container-auto 192.168.1.20:8081>
      - <[live] live-1 192.168.1.20 {5 2} map[lan:{10.9.9.9 81} wan:{lb.example.com 443}]>
    matches: ['<inner 172\.26\.[\d.]+:80>', '<numbered 172\.26\.[\d.]+:81>', '<container-driver 172\.17\.[\d.]+:80>']
  - {at: 33s..35s, restart: client-1}
  - {<<: *addresses, at: 43s}
  - {at: 44s, run: web.nomad, vars: {build: "2"}}
  - {at: 52s, operator: *view, says: ["<[live] live-1 ", "<[trial] trial-2 "]}
  - {at: 57s, operator: job promote -detach web}
  - {at: 65s, operator: *view, says: "<[live] live-2 ", omits: [trial, live-1]}
  - {at: 66s, reboot: client-1, for: 1s}
  - {<<: *addresses, at: 95s, says: ["<auto 192.168.1.20:8080>", "<[live] live-2 "]}
until: 96s
expect:
  - {job: web, running: 4}
require: [a task started in a network of its own, a restarted client looked for its tasks]
