# Containers of Podman's, with the sidecars that servers choose by default. The variable and the mount are for envoy.sh.
variable "consul" {}

job "kiosk" {
  group "stock" {
    network {
      mode = "bridge"
    }

    service {
      name = "stock"
      port = "8080"

      connect {
        sidecar_service {
          disable_default_tcp_check = true
        }

        sidecar_task {
          config {
            volumes = ["${var.consul}:/bin/consul:ro"]
          }

          env {
            PROXY = "-service stock -service-addr 127.0.0.1:8080 -listen :${NOMAD_PORT_connect-proxy-stock}"
          }
        }
      }
    }

    task "stock" {
      driver = "podman"

      config {
        image = "docker.io/library/busybox:1"
        args  = ["httpd", "-f", "-p", "127.0.0.1:8080", "-h", "/local"]
      }

      secret "shelf" {
        provider = "nomad"
        path     = "nomad/jobs/kiosk"
      }

      env {
        GOODS = "${secret.shelf.goods}"
      }

      template {
        data        = "{{ env \"GOODS\" }}"
        destination = "local/index.html"
      }
    }
  }

  group "counter" {
    network {
      mode = "bridge"
    }

    service {
      name = "counter"

      connect {
        sidecar_service {
          disable_default_tcp_check = true

          proxy {
            upstreams {
              destination_name = "stock"
              local_bind_port  = 9000
            }
          }
        }

        sidecar_task {
          config {
            volumes = ["${var.consul}:/bin/consul:ro"]
          }

          env {
            PROXY = "-service counter -upstream stock:9000"
          }
        }
      }
    }

    task "counter" {
      driver = "podman"

      config {
        image = "docker.io/library/busybox:1"
        args  = ["sh", "-c", "until wget -q -O - http://${NOMAD_UPSTREAM_ADDR_stock}/; do sleep 0.5; done; exec sleep 1000"]
      }
    }
  }
}
