# All traffic goes through the sidecar, but for metrics and the office's network.
job "search" {
  group "search" {
    network {
      mode = "bridge"

      port "metrics" {
        static = 9102
        to     = 9100
      }
    }

    service {
      name = "search"
      port = "9200"

      connect {
        sidecar_service {
          proxy {
            transparent_proxy {
              exclude_inbound_ports  = ["9300"]
              exclude_outbound_ports = [5432]
              exclude_outbound_cidrs = ["192.0.2.0/24"]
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

    task "search" {
      driver = "raw_exec"

      config {
        command = "busybox"
        args    = ["httpd", "-f", "-p", "9200"]
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
