# Batch work of each driver that is never restarted or rescheduled after a failure.
job "fragile" {
  type = "batch"

  reschedule {
    attempts  = 0
    unlimited = false
  }

  group "raw_exec" {
    count = 2

    restart {
      attempts = 0
      delay    = "2s"
      mode     = "fail"
    }

    task "work" {
      driver = "raw_exec"
      config {
        command = "/bin/work"
      }
    }
  }

  group "exec" {
    count = 2

    restart {
      attempts = 0
      delay    = "2s"
      mode     = "fail"
    }

    task "work" {
      driver = "exec"
      config {
        command = "/bin/work"
      }
    }
  }

  group "docker" {
    count = 2

    restart {
      attempts = 0
      delay    = "2s"
      mode     = "fail"
    }

    task "work" {
      driver = "docker"
      config {
        image = "shop/work:1"
      }
    }
  }

  group "podman" {
    count = 2

    restart {
      attempts = 0
      delay    = "2s"
      mode     = "fail"
    }

    task "work" {
      driver = "podman"
      config {
        image = "docker.io/shop/work:1"
      }
    }
  }
}
