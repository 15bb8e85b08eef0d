# A schema migration runs to completion before the application starts.
# needs: docker
# ends: running
# log migrate: migrated to 42
# log app: schema 42
# event migrate: Terminated
job "migrate-then-serve" {
  datacenters = ["*"]

  group "app" {
    task "migrate" {
      driver = "docker"

      lifecycle {
        hook    = "prestart"
        sidecar = false
      }

      config {
        image   = "busybox:1.36"
        command = "sh"
        args    = ["-c", "echo 42 > /alloc/data/schema && echo migrated to 42"]
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }

    task "app" {
      driver = "docker"

      config {
        image   = "busybox:1.36"
        command = "/bin/sh"
        args    = ["-c", "echo schema $(cat ${NOMAD_ALLOC_DIR}/data/schema); exec sleep 3600"]
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
