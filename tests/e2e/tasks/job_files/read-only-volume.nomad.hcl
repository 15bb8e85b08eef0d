# A volume that is mounted read-only.
# needs: exec
# ends: complete
# log read: from the host
# log read: cannot write
job "read-only-volume" {
  type = "batch"
  group "g" {
    volume "shared" {
      type      = "host"
      source    = "shared"
      read_only = true
    }
    task "read" {
      driver = "exec"
      volume_mount {
        volume      = "shared"
        destination = "/srv/shared"
        read_only   = true
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "cat /srv/shared/note; touch /srv/shared/x 2>/dev/null || echo cannot write"]
      }
    }
  }
}
