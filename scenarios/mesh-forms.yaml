# A sidecar and two gateways are registered, and an upstream is changed in place. A login is refused.
name: mesh-forms
about: >
  Consul must list each proxy with its kind, tags and port. Tasks keep their NOMAD_UPSTREAM_ variables until they restart, and a
  task fails if Consul refuses its identity.
cluster: {servers: 1, clients: 1, mesh: true}
files:
  web.nomad: |
    variable "upstream" { default = 9001 }
    job "web" {
      update { max_parallel = 0 }
      group "web" {
        network { mode = "bridge" }
        service {
          name = "web"
          port = "8080"
          connect {
            sidecar_service {
              tags = ["to-${var.upstream}"]
              meta { role = "proxy" }
              proxy {
                upstreams {
                  destination_name = "the-api"
                  local_bind_port  = var.upstream
                }
              }
            }
          }
        }
        task "web" {
          driver = "exec"
          config { command = "/usr/bin/app" }
          consul {}
          restart { render_templates = true }
          template {
            destination = "local/view"
            change_mode = "noop"
            wait {
              min = "100ms"
              max = "1s"
            }
            data = <<-EOT
              upstream={{ env "NOMAD_UPSTREAM_ADDR_the_api" }} token={{ eq (env "CONSUL_HTTP_TOKEN") (file "secrets/consul_token") }};
              proxy={{ range service "web-sidecar-proxy|any" }}{{ .Kind }} {{ .Tags }} {{ .ServiceMeta.role }} {{ len .Checks }}
              {{- "" }} {{ eq (print .Port) (env "NOMAD_HOST_PORT_connect_proxy_web") }}{{ end }};
              gateways={{ range service "entrance|any" }}{{ .Kind }}{{ end }},{{ range service "between|any" }}{{ .Kind }}{{ end }};
            EOT
          }
        }
      }
      group "entrance" {
        network {
          mode = "bridge"
          port "in" { to = 8080 }
        }
        service {
          name = "entrance"
          port = "in"
          connect {
            gateway {
              ingress {
                listener {
                  port     = 8080
                  protocol = "tcp"
                  service { name = "web" }
                }
              }
            }
          }
        }
      }
      group "between" {
        network {
          mode = "bridge"
          port "wan" {}
        }
        service {
          name = "between"
          port = "wan"
          connect {
            gateway {
              mesh {}
            }
          }
        }
      }
    }
  stranger.nomad: |
    job "stranger" {
      type = "batch"
      reschedule { attempts = 0 }
      group "stranger" {
        task "stranger" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          consul {}
          identity {
            name = "consul_default"
            aud  = ["elsewhere"]
          }
        }
      }
    }
images: {"*": {present: true}}
timeline:
  - {at: 22s, run: web.nomad}
  - {at: 22s, run: stranger.nomad}
  - at: 35s
    operator: &view alloc fs -job -group web web web/local/view
    says:
      - upstream=127.0.0.1:9001 token=true;
      - proxy=connect-proxy [to-9001] proxy 2 true;
      - gateways=ingress-gateway,mesh-gateway;
  - {at: 35s, operator: job allocs -json stranger, says: ["failed to derive Consul token", '"ClientStatus": "failed"']}
  - {at: 36s..38s, restart: client-1}
  - {at: 46s, run: web.nomad, vars: {upstream: "9002"}}
  - {at: 54s, operator: *view, says: ["upstream=127.0.0.1:9001 token=true;", "[to-9002]"]}
  - {at: 55s, operator: job restart -yes -group web -task web web}
  - {at: 62s, operator: *view, says: "upstream=127.0.0.1:9002 token=true;"}
  - {at: 63s, stop: web}
until: 75s
converges: false
expect:
  - {count_of: allocation placed, is: 4}
  - {count_of: allocation failed, is: 1}
require: [a proxy started with its bootstrap file, a Consul token was logged out]
