# One database, which must not be replaced while it works.
job "db" {
  group "db" {
    network {
      port "db" {
        static = 5432
      }
    }

    service {
      name         = "db"
      provider     = "nomad"
      port         = "db"
      only_serving = true
    }

    task "server" {
      driver = "raw_exec"

      config {
        command = "/usr/bin/db"
      }
    }
  }
}
