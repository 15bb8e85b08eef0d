# Servers complete this one with a sidecar task. No node is in its datacenter.
job "mesh" {
  datacenters = ["lighthouse"]
  group "api" {
    network {
      mode = "bridge"
    }
    service {
      name = "orders"
      port = "8080"
      connect {
        sidecar_service {
          proxy {
            config {
              local_request_timeout_ms = 500
            }
            upstreams {
              destination_name = "catalog"
              local_bind_port  = 9000
            }
          }
        }
      }
    }
    task "server" {
      driver = "docker"
      config {
        image = "registry.example.com/orders:1"
      }
    }
  }
}
