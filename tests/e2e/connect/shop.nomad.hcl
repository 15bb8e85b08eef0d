# A front end that is open to the world, and an API that only the mesh reaches.
variable "catalog" {
  default = "spring"
}

variable "api_port" {
  default = 8080
}

job "shop" {
  update {
    min_healthy_time = "1s"
  }

  group "api" {
    network {
      mode = "bridge"
    }

    service {
      name = "shop-api"
      port = "9001"

      check {
        name     = "alive"
        expose   = true
        type     = "http"
        path     = "/index.html"
        interval = "1s"
        timeout  = "2s"
      }

      connect {
        sidecar_service {}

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

    task "api" {
      driver = "raw_exec"

      config {
        command = "busybox"
        args    = ["httpd", "-f", "-p", "127.0.0.1:9001", "-h", "local"]
      }

      template {
        data        = "catalog of ${var.catalog}"
        destination = "local/index.html"
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }
  }

  group "web" {
    network {
      mode = "bridge"

      port "http" {
        static = 9002
        to     = 80
      }
    }

    service {
      name = "shop-web"
      port = "http"
      tags = ["public"]

      connect {
        sidecar_service {
          tags = ["mesh", "in-${node.datacenter}"]

          proxy {
            config {
              protocol = "tcp"
            }

            upstreams {
              destination_name = "shop-api"
              local_bind_port  = var.api_port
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

    task "web" {
      driver = "raw_exec"

      config {
        command = "busybox"
        args = [
          "nc", "-ll", "-p", "${NOMAD_PORT_http}",
          "-e", "busybox", "nc", "${NOMAD_UPSTREAM_IP_shop_api}", "${NOMAD_UPSTREAM_PORT_shop_api}",
        ]
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
