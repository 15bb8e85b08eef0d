# A database that keeps its data on the host, with its password from a template in the secrets directory.
# needs: docker
# ends: running
# log postgres: user app
# log postgres: password pa\$\$ word
# host data/pgdata/PG_VERSION: 16
job "postgres-volume" {
  datacenters = ["dc1"]

  group "db" {
    volume "pgdata" {
      type      = "host"
      source    = "data"
      read_only = false
    }

    network {
      port "pg" {
        to = 5432
      }
    }

    task "postgres" {
      driver = "docker"

      volume_mount {
        volume      = "pgdata"
        destination = "/var/lib/postgresql/data"
      }

      config {
        image = "postgres:16"
        ports = ["pg"]
      }

      env {
        POSTGRES_USER = "app"
        PGDATA        = "/var/lib/postgresql/data/pgdata"
      }

      template {
        data        = <<-EOT
          # quoted: the value contains a space
          POSTGRES_PASSWORD="pa$$ word"
        EOT
        destination = "secrets/db.env"
        env         = true
      }

      resources {
        cpu    = 200
        memory = 128
      }
    }
  }
}
