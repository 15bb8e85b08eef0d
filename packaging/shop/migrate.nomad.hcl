job "migrate" {
  type = "batch"
  dependency {
    job {
      name   = "db"
      status = "jobRunning"
    }
  }
  group "migrate" {
    task "psql" {
      driver = "exec"
      config {
        command = "/usr/bin/psql"
        args    = ["--single-transaction", "--set=ON_ERROR_STOP=1", "--file=/local/schema.sql"]
      }
      template {
        destination = "local/schema.sql"
        data        = file("schema.sql")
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
      resources { memory = 64 }
    }
  }
}
