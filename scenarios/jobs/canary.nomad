# A service that tries a new version on one allocation before the others follow.
job "canary" {
  datacenters = ["*"]

  update {
    canary           = 1
    auto_promote     = true
    auto_revert      = true
    max_parallel     = 1
    min_healthy_time = "1s"
    healthy_deadline = "30s"
  }

  group "canary" {
    count = 3

    service {
      provider    = "nomad"
      tags        = ["live"]
      canary_tags = ["trial"]
    }

    restart {
      attempts = 5
      interval = "1m"
      delay    = "1s"
      mode     = "delay"
    }

    task "server" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/web-server"
      }
      resources {
        cpu    = 100
        memory = 100
      }
    }
  }
}
