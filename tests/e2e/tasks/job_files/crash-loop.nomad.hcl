# A failing task restarts until it has used all attempts of its restart policy.
# ends: failed
# event app: Restarting
# event app: Exceeded allowed attempts 2
job "crash-loop" {
  type = "batch"
  group "g" {
    restart {
      attempts = 2
      interval = "5m"
      delay    = "200ms"
      mode     = "fail"
    }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "app" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo try; exit 3"]
      }
    }
  }
}
