# For each provider a group with a migration, a sidecar and a check that restarts the group.
job "hospital" {
  update {
    max_parallel = 0
  }

  group "east" {
    count          = 2
    shutdown_delay = "3s"

    network {
      port "http" {}
      port "admin" {}
    }

    restart {
      attempts = 10
      interval = "1m"
      delay    = "5s"
      mode     = "delay"
    }

    service {
      name     = "east"
      provider = "consul"
      port     = "http"

      check {
        name     = "ready"
        type     = "http"
        path     = "/health"
        interval = "2s"
        timeout  = "1s"

        check_restart {
          limit = 3
          grace = "4s"
        }
      }
    }

    task "migrate" {
      driver = "raw_exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/usr/bin/migrate"
      }
    }

    task "web" {
      driver         = "raw_exec"
      shutdown_delay = "2s"
      config {
        command = "/usr/bin/web"
      }

      service {
        name     = "east-admin"
        provider = "consul"
        port     = "admin"
        tags     = ["admin"]
      }
    }

    task "shipper" {
      driver = "raw_exec"
      lifecycle {
        hook    = "poststart"
        sidecar = true
      }
      config {
        command = "/usr/bin/shipper"
      }
    }
  }

  group "west" {
    count          = 2
    shutdown_delay = "3s"

    network {
      port "http" {}
      port "admin" {}
    }

    restart {
      attempts = 10
      interval = "1m"
      delay    = "5s"
      mode     = "delay"
    }

    service {
      name     = "west"
      provider = "nomad"
      port     = "http"

      check {
        name     = "ready"
        type     = "http"
        path     = "/health"
        interval = "2s"
        timeout  = "1s"

        check_restart {
          limit = 3
          grace = "4s"
        }
      }
    }

    task "migrate" {
      driver = "raw_exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/usr/bin/migrate"
      }
    }

    task "web" {
      driver         = "raw_exec"
      shutdown_delay = "2s"
      config {
        command = "/usr/bin/web"
      }

      service {
        name     = "west-admin"
        provider = "nomad"
        port     = "admin"
        tags     = ["admin"]
      }
    }

    task "shipper" {
      driver = "raw_exec"
      lifecycle {
        hook    = "poststart"
        sidecar = true
      }
      config {
        command = "/usr/bin/shipper"
      }
    }
  }

  # Consul calls a check critical until its first try, which is no reason for a restart.
  group "strict" {
    count = 2

    network {
      port "http" {}
    }

    restart {
      attempts = 10
      interval = "1m"
      delay    = "1s"
      mode     = "delay"
    }

    task "web" {
      driver         = "raw_exec"
      shutdown_delay = "3s"
      config {
        command = "/usr/bin/web"
      }

      service {
        name = "strict"
        port = "http"

        check {
          type     = "tcp"
          interval = "6s"
          timeout  = "1s"

          check_restart {
            limit = 1
            grace = "0s"
          }
        }
      }
    }
  }
}
