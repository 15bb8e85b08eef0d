# Two tasks that restart in turns. Like a generated job, it fails its checks while FAULT is "checks".
job "gen-turns" {
  group "web" {
    count = 3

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
      name     = "gen-turns"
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
        data         = "COLOUR={{ key \"shop/colour\" }}\nFAULT={{ key \"shop/fault\" }}\n"
        destination  = "local/settings.env"
        env          = true
        splay        = "2s"
        max_parallel = 1
      }
    }

    task "proxy" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/proxy"
      }
      lifecycle {
        hook    = "prestart"
        sidecar = true
      }
      template {
        data         = "COLOUR={{ key \"shop/colour\" }}\n"
        destination  = "local/settings.env"
        env          = true
        splay        = "2s"
        max_parallel = 1
      }
    }
  }
}
