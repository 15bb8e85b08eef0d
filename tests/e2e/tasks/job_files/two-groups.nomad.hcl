# An API and its workers in separate groups, with log limits and a graceful shutdown.
# ends: running 4
# log api: listening on 127\.0\.0\.1:\d+
job "two-groups" {
  datacenters = ["dc1"]
  priority    = 70

  update {
    max_parallel     = 1
    min_healthy_time = "5s"
    healthy_deadline = "1m"
  }

  group "api" {
    count = 1
    network {
      port "http" {}
    }
    task "api" {
      driver       = "raw_exec"
      kill_signal  = "SIGTERM"
      kill_timeout = "10s"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo listening on $NOMAD_ADDR_http; trap 'exit 0' TERM; while :; do sleep 0.2; done"]
      }
    }
  }

  group "worker" {
    count = 3
    task "worker" {
      driver = "raw_exec"
      logs {
        max_files     = 3
        max_file_size = 2
      }
      config {
        command = "sleep"
        args    = ["3600"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
