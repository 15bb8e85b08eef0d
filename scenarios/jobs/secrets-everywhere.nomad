# A system job that only nodes with its secret provider may run.
job "watcher" {
  type = "system"

  group "watch" {
    network {
      port "http" {}
    }

    task "watch" {
      driver = "raw_exec"
      config {
        command = "/bin/watch"
      }
      secret "own" {
        provider = "sim"
        path     = "green"
      }
      env {
        OWN = "${secret.own.password}"
      }
      template {
        data        = "{{ env \"OWN\" }}"
        destination = "secrets/own"
      }
      service {
        name     = "watcher"
        provider = "nomad"
        port     = "http"
        tags     = ["colour=${secret.own.label}"]
      }
    }
  }
}
