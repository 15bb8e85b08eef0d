# A service whose failed instances are neither restarted nor rescheduled.
variable "build" {
  default = "1"
}

variable "log_files" {
  default = 10
}

job "web" {
  group "web" {
    update {
      min_healthy_time = "2s"
    }

    restart {
      attempts = 0
      mode     = "fail"
    }

    reschedule {
      attempts  = 0
      unlimited = false
    }

    task "main" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/web-${var.build}"
      }
      logs {
        max_files = var.log_files
      }
    }
  }
}
