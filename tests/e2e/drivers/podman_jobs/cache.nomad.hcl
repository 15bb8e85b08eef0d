# The image defines the command and stop signal. The service is registered with the container's address.
job "cache" {
  datacenters = ["dc1"]

  group "cache" {
    network {
      port "db" { to = 6379 }
    }

    task "redis" {
      driver = "podman"

      config {
        image = "docker://redis:7"
        ports = ["db"]
        labels = {
          team = "shop"
        }
      }

      service {
        name     = "cache"
        port     = "db"
        provider = "nomad"
      }

      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
