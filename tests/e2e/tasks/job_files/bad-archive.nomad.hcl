# An archive with a path outside its destination is rejected, and no files are kept.
# ends: failed
# event app: Failed Artifact Download
# not event app: Started
variable "downloads" {
  default = "http://127.0.0.1:8000"
}

job "bad-archive" {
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
    task "app" {
      driver = "raw_exec"
      artifact {
        source = "${var.downloads}/climbs.tar.gz"
      }
      config {
        command = "true"
      }
    }
  }
}
