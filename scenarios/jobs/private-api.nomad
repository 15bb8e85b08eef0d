# Three servers on dynamic ports, without a shutdown_delay. They call the database, and each other.
job "api" {
  group "api" {
    count = 3

    spread {
      attribute = "${node.unique.id}"
    }

    update {
      min_healthy_time = "3s"
    }

    migrate {
      min_healthy_time = "3s"
    }

    restart {
      delay = "5s"
    }

    network {
      mode = "bridge"

      port "http" {
        to = 8000
      }
    }

    service {
      name     = "api"
      provider = "nomad"
      port     = "http"

      check {
        type     = "http"
        path     = "/"
        interval = "2s"
        timeout  = "1s"
      }
    }

    task "server" {
      driver = "raw_exec"

      config {
        command = "/usr/bin/api"
      }
    }
  }
}
