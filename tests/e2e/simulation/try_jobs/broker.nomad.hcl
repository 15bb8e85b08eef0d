# A stateful service in the mesh, with a CSI volume for each instance.
job "broker" {
  group "broker" {
    count = 2

    volume "queue" {
      type            = "csi"
      source          = "broker-queue"
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
      per_alloc       = true
    }

    volume "certificates" {
      type      = "host"
      source    = "ca-certificates"
      read_only = true
    }

    network {
      mode = "bridge"
    }

    service {
      name = "broker"
      port = "5672"
      connect {
        sidecar_service {
          proxy {
            upstreams {
              destination_name = "audit"
              local_bind_port  = 9000
            }
          }
        }
      }
    }

    task "broker" {
      driver = "docker"
      config {
        image = "registry.example.com/broker:3"
      }
      volume_mount {
        volume      = "queue"
        destination = "/var/lib/queue"
      }
      volume_mount {
        volume      = "certificates"
        destination = "/etc/ssl/certs"
      }
    }
  }
}
