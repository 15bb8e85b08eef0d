# Tasks that use up their restart attempts, in both modes.
job "relapsing" {
  dynamic "group" {
    for_each = ["delay", "fail"]
    labels   = [group.value]

    content {
      restart {
        attempts = 3
        interval = "50s"
        delay    = "4s"
        mode     = group.value
      }

      task "app" {
        driver = "raw_exec"
        config {
          command = "/usr/bin/app"
        }
      }
    }
  }
}
