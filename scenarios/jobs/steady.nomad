# Tasks of three drivers that should run for ever.
job "steady" {
  dynamic "group" {
    for_each = ["docker", "podman"]
    labels   = [group.value]

    content {
      task "app" {
        driver = group.value
        config {
          image = "shop/app:1"
        }
      }
    }
  }

  group "process" {
    task "worker" {
      driver         = "exec"
      shutdown_delay = "10s"
      config {
        command = "/usr/bin/app"
      }
      vault {
        change_mode = "noop"
      }
      identity {
        file = true
      }
      template {
        destination = "local/colour"
        data        = "{{ key \"colour\" }}"
      }
    }
  }
}
