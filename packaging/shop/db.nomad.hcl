job "db" {
  group "db" {
    network {
      # Clients find only the address by DNS, so the port is fixed.
      port "db" { static = 5432 }
    }
    service {
      name     = "db"
      provider = "nomad"
      port     = "db"
      check {
        name     = "listens"
        type     = "tcp"
        interval = "5s"
        timeout  = "3s"
      }
    }
    volume "data" {
      type            = "host"
      source          = "data"
      access_mode     = "single-node-single-writer"
      attachment_mode = "file-system"
    }
    task "postgres" {
      driver       = "exec"
      user         = "postgres"
      kill_signal  = "SIGINT" # PostgreSQL's fast shutdown
      kill_timeout = "30s"
      config {
        command = "/bin/sh"
        args    = ["-e", "/local/start"]
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      template {
        destination = "secrets/password"
        change_mode = "noop" # only initdb reads it
        data        = "{{ with nomadVar \"nomad/jobs\" }}{{ .password }}{{ end }}"
      }
      template {
        destination = "local/start"
        data        = <<-END
          PATH=$(pg_config --bindir):$PATH
          if [ ! -d /data/pg ]; then
            rm -rf /data/new
            initdb -D /data/new -E UTF8 --locale C.UTF-8 -A scram-sha-256 --pwfile /secrets/password
            echo 'host all all samenet scram-sha-256' >>/data/new/pg_hba.conf
            mv /data/new /data/pg
          fi
          exec postgres -D /data/pg -h "$NOMAD_IP_db" -k /tmp
        END
      }
      resources { memory = 512 }
    }
  }
}
