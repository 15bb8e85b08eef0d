# The ways into and out of the mesh.
job "edge" {
  group "in" {
    network {
      mode = "bridge"

      port "inbound" {
        static = 8081
        to     = 8081
      }
    }

    service {
      name = "front-door"
      port = "8081"

      connect {
        gateway {
          proxy {}

          ingress {
            listener {
              port = 8081

              service {
                name = "shop-api"
              }
            }
          }
        }

        sidecar_task {
          driver = "raw_exec"

          config {
            command = "envoy"
            args    = ["-c", "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json"]
          }

          resources {
            cpu    = 50
            memory = 256
          }
        }
      }
    }
  }

  group "out" {
    network {
      mode = "bridge"
    }

    service {
      name = "back-door"

      connect {
        gateway {
          terminating {
            service {
              name    = "billing"
              ca_file = "/etc/ssl/certs/ca-certificates.crt"
              sni     = "billing.example.com"
            }
          }
        }

        sidecar_task {
          driver = "raw_exec"

          config {
            command = "envoy"
            args    = ["-c", "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json"]
          }

          resources {
            cpu    = 50
            memory = 256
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
      name = "crossing"
      port = "wan"

      connect {
        gateway {
          mesh {}

          proxy {
            connect_timeout = "2s"
          }
        }

        sidecar_task {
          driver = "raw_exec"

          config {
            command = "envoy"
            args    = ["-c", "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json"]
          }

          resources {
            cpu    = 50
            memory = 256
          }
        }
      }
    }
  }
}
