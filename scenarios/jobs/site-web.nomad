# Three web servers, which leave the lists long enough before they stop.
job "web" {
  group "web" {
    count          = 3
    shutdown_delay = "7s"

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
      port "http" {}
    }

    service {
      name     = "web"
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
        command = "/usr/bin/web"
      }
    }
  }
}
