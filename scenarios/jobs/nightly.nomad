# A periodic job with a time limit and one retry.
job "nightly" {
  datacenters = ["*"]
  type        = "batch"

  periodic {
    crons            = ["*/7 * * * * * *"]
    prohibit_overlap = true
  }

  group "nightly" {
    count            = 2
    max_run_duration = "8s"
    restart {
      attempts = 0
    }
    reschedule {
      attempts = 1
      interval = "1h"
      delay    = "5s"
    }

    task "report" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/report"
      }
      resources {
        cpu    = 100
        memory = 100
      }
    }
  }
}
