# Each form of Consul Connect: sidecars in containers of Docker and Podman, a native service, a gateway and a transparent proxy.
variable "build" {
  default = "1"
}

variable "upstream" {
  default = 9191
}

job "mesh" {
  update {
    min_healthy_time = "2s"
  }

  group "api" {
    count = 2

    network {
      mode = "bridge"
    }

    service {
      name = "api"
      port = "8080"

      check {
        expose   = true
        type     = "http"
        path     = "/health"
        interval = "5s"
        timeout  = "2s"
      }

      connect {
        sidecar_service {
          proxy {
            upstreams {
              destination_name = "ledger-db"
              local_bind_port  = var.upstream
            }
          }
        }
      }
    }

    task "api" {
      driver = "docker"

      consul {}

      config {
        image = "shop/api:${var.build}"
      }

      template {
        data        = "{{ keyOrDefault \"api/mode\" \"plain\" }}"
        destination = "local/mode"
      }
    }
  }

  group "ledger" {
    network {
      mode = "bridge"

      port "tls" {}
    }

    service {
      name = "ledger-db"
      port = "tls"

      connect {
        native = true
      }
    }

    task "ledger" {
      driver = "exec"

      config {
        command = "/usr/bin/ledger"
        args    = [var.build]
      }

      service {
        name = "ledger-admin"
        port = "tls"
      }
    }
  }

  group "gate" {
    network {
      mode = "bridge"
    }

    service {
      name = "gate"

      connect {
        gateway {
          terminating {
            service {
              name = "billing"
            }
          }
        }
      }
    }
  }

  group "search" {
    network {
      mode = "bridge"
    }

    service {
      name = "search"
      port = "9200"

      connect {
        sidecar_service {
          proxy {
            transparent_proxy {}
          }
        }
      }
    }

    task "search" {
      driver = "podman"

      config {
        image = "shop/search:${var.build}"
      }
    }
  }
}
