# The image says what runs and how it is stopped. The task's service is listed at the container's own address.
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
