# A system job that restarts in turns. Like a generated job, it fails its checks while FAULT is "checks".
job "gen-edge" {
  type = "system"

  group "web" {
    update {
      min_healthy_time  = "6s"
      healthy_deadline  = "20s"
      progress_deadline = "3m"
    }

    network {
      port "http" {}
    }

    service {
      name     = "gen-edge"
      provider = "nomad"
      port     = "http"
      check {
        type     = "http"
        path     = "/"
        interval = "2s"
        timeout  = "1s"
      }
    }

    task "edge" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/edge"
      }
      template {
        data         = "COLOUR={{ key \"shop/colour\" }}\nFAULT={{ key \"shop/fault\" }}\n"
        destination  = "local/settings.env"
        env          = true
        splay        = "2s"
        max_parallel = 1
      }
    }
  }
}
