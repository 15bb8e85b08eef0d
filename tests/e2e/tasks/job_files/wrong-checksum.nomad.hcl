# An artifact with the wrong checksum prevents the task from starting, and a task event reports the cause.
# ends: failed
# event app: Failed Artifact Download.*Checksums did not match
# not event app: Started
variable "downloads" {
  default = "http://127.0.0.1:8000"
}

job "wrong-checksum" {
  type = "batch"
  group "g" {
    restart {
      attempts = 1
      delay    = "1s"
      interval = "1m"
      mode     = "fail"
    }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "app" {
      driver = "raw_exec"
      artifact {
        source = "${var.downloads}/hello.txt"
        options {
          checksum = "md5:00000000000000000000000000000000"
        }
      }
      config {
        command = "true"
      }
    }
  }
}
