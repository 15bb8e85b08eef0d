# Wants an even spread over the nodes. Like a generated job, it fails its checks if it starts while FAULT is "checks".
job "gen-even" {
  group "web" {
    count = 3

    spread {
      attribute = "${node.unique.name}"
    }

    migrate {
      min_healthy_time = "3s"
      healthy_deadline = "20s"
    }

    update {
      min_healthy_time  = "3s"
      healthy_deadline  = "20s"
      progress_deadline = "3m"
    }

    network {
      port "http" {}
    }

    service {
      name     = "gen-even"
      provider = "nomad"
      port     = "http"
      check {
        type     = "http"
        path     = "/"
        interval = "2s"
        timeout  = "1s"
      }
    }

    task "shop" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/shop"
      }
      template {
        data        = "FAULT={{ key \"shop/fault\" }}\n"
        destination = "local/settings.env"
        env         = true
        change_mode = "noop"
      }
    }
  }
}
