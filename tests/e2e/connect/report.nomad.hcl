# A batch job that reads a key with its own token, asks a service of the mesh, and ends.
job "report" {
  type = "batch"

  group "report" {
    consul {}

    network {
      mode = "bridge"
    }

    service {
      name = "${NOMAD_JOB_NAME}-client"

      connect {
        sidecar_service {
          disable_default_tcp_check = true

          proxy {
            upstreams {
              destination_name = "shop-api"
              local_bind_port  = 8080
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

    task "write" {
      driver = "raw_exec"

      config {
        command = "/bin/sh"
        args    = ["local/write.sh"]
      }

      template {
        destination = "local/write.sh"
        change_mode = "noop"
        data        = <<-EOF
          until busybox wget -q -O local/page "http://$NOMAD_UPSTREAM_ADDR_shop_api/"; do sleep 0.5; done
          echo "{{ key "reports/title" }}: $(cat local/page)"
          test "$CONSUL_TOKEN" = "$(cat secrets/consul_token)"
        EOF
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
