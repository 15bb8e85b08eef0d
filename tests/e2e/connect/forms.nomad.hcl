# More ways to write Connect, with the default Envoy. It is only stored, and never runs.
job "forms" {
  meta {
    stage = "blue"
  }

  constraint {
    attribute = "${node.class}"
    value     = "nowhere"
  }

  group "plain" {
    network {
      mode = "bridge"
    }
    service {
      name = "plain-${NOMAD_META_stage}"
      port = "80"
      connect {
        sidecar_service {}
      }
    }
    service {
      name = "second"
      port = "81"
      identity {
        aud = ["other.example.com"]
      }
      connect {
        sidecar_service {
          port = "own"
          meta {
            team = "a"
          }
          proxy {
            local_service_port = 8181
            upstreams {
              destination_name = "db"
              local_bind_port  = 5432
              datacenter       = "dc2"
              mesh_gateway {
                mode = "local"
              }
            }
            upstreams {
              destination_name       = "cache"
              local_bind_socket_path = "/alloc/tmp/cache.sock"
            }
          }
        }
        sidecar_task {
          name           = "envoy"
          shutdown_delay = "1s"
          kill_signal    = "SIGTERM"
          config {
            image = "envoyproxy/envoy:v1.30.1"
          }
          env {
            ENVOY_UID = "0"
          }
          resources {
            memory_max = 512
          }
          logs {
            max_files = 3
          }
          identity {
            name = "metrics"
            aud  = ["metrics.example.com"]
            ttl  = "1h"
          }
        }
      }
    }
    task "app" {
      driver      = "docker"
      kill_signal = "SIGQUIT"
      config {
        image = "app:1"
      }
      template {
        data          = "x"
        destination   = "local/x"
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }
    }
  }

  group "exposed" {
    consul {
      partition = "shop"
    }
    network {
      mode = "cni/lan"
      port "http" {
        static = 8080
      }
      port "health" {
        to = -1
      }
    }
    service {
      name = "exposed"
      port = "http"
      check {
        expose                   = true
        type                     = "http"
        path                     = "/ready"
        method                   = "HEAD"
        interval                 = "90s"
        timeout                  = "1500ms"
        tls_skip_verify          = true
        failures_before_critical = 3
        header {
          Host   = ["exposed.example.com"]
          Accept = ["a", "b"]
        }
      }
      check {
        name     = "live"
        expose   = true
        type     = "http"
        protocol = "http"
        port     = "health"
        path     = "/live"
        interval = "10s"
        timeout  = "2s"
      }
      connect {
        sidecar_service {}
      }
    }
    task "app" {
      driver = "podman"
      config {
        image = "app:1"
      }
    }
  }

  group "native" {
    network {
      port "api" {}
    }
    service {
      name = "native"
      port = "api"
      connect {
        native = true
      }
    }
    task "app" {
      driver = "exec"
      config {
        command = "app"
      }
    }
  }

  group "gate" {
    network {
      mode = "host"
      port "admin" {
        static = 19001
      }
    }
    service {
      name = "gate"
      port = "admin"
      connect {
        gateway {
          ingress {
            tls {
              enabled         = true
              tls_min_version = "TLSv1_2"
            }
            listener {
              port     = 443
              protocol = "http"
              service {
                name            = "plain-blue"
                hosts           = ["shop.example.com"]
                max_connections = 100
                request_headers {
                  set {
                    X-Via = "gate"
                  }
                }
              }
            }
          }
        }
      }
    }
  }

  group "outside" {
    network {
      port "http" {}
    }
    task "app" {
      driver = "exec"
      consul {}
      config {
        command = "app"
      }
      service {
        name = "outside"
        port = "http"
      }
    }
  }
}
