# The job that `nomad job init` writes: one cache in a container.
# needs: docker
# ends: running
# log redis: Ready to accept connections
# env redis: NOMAD_PORT_db=6379
job "redis" {
  group "cache" {
    network {
      port "db" {
        to = 6379
      }
    }

    task "redis" {
      driver = "docker"

      config {
        image          = "redis:7"
        ports          = ["db"]
        auth_soft_fail = true
      }

      identity {
        env  = true
        file = true
      }

      resources {
        cpu    = 500
        memory = 256
      }
    }
  }
}
