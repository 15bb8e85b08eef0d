job "dump" {
  type = "batch"
  periodic {
    crons            = ["0 2 * * *"]
    prohibit_overlap = true
  }
  group "dump" {
    volume "dumps" {
      type   = "host"
      source = "dumps"
    }
    task "pg_dump" {
      driver = "exec"
      config {
        command = "/bin/sh"
        args    = ["-e", "/local/dump"]
      }
      volume_mount {
        volume      = "dumps"
        destination = "/dumps"
      }
      template {
        destination = "local/dump"
        data        = <<-END
          pg_dump --format=custom --file=/dumps/unfinished
          mv /dumps/unfinished "/dumps/$(date -u +%F).dump"
          find /dumps -name '*.dump' -mtime +13 -delete
        END
      }
      secret "shop" {
        provider = "nomad"
        path     = "nomad/jobs"
      }
      env {
        PGHOST     = "db.service.nomad"
        PGUSER     = "postgres"
        PGPASSWORD = "${secret.shop.password}"
      }
      resources { memory = 128 }
    }
  }
}
