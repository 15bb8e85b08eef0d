# A task that exceeds its memory limit is killed, and a task event reports the cause.
# needs: docker memory
# ends: failed
# event hungry: OOM
job "docker-out-of-memory" {
  type = "batch"
  group "g" {
    restart {
      attempts = 0
      mode     = "fail"
    }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "hungry" {
      driver = "docker"
      config {
        image   = "busybox:1.36"
        command = "sh"
        args    = ["-c", "head -c 200m /dev/zero | tail"]
      }
      resources {
        memory = 20
      }
    }
  }
}
