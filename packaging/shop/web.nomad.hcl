variable "release" { default = "v1" }

job "web" {
  dependency {
    job { name = "migrate" }
  }
  group "web" {
    count          = 3
    shutdown_delay = "5s" # for the load balancers to drop an instance
    spread { attribute = "${node.unique.name}" }
    update {
      min_healthy_time = "5s"
      auto_revert      = true
    }
    network {
      port "http" {}
    }
    service {
      name     = "web"
      provider = "nomad"
      port     = "http"
      check {
        name     = "counts orders"
        type     = "http"
        path     = "/"
        interval = "5s"
        timeout  = "3s"
      }
    }
    task "app" {
      driver      = "exec"
      kill_signal = "SIGINT"
      config {
        command = "/usr/bin/python3"
        args    = ["/local/app.py", var.release]
      }
      template {
        destination = "local/app.py"
        data        = file("app.py")
      }
      secret "shop" {
        provider = "nomad"
        path     = "nomad/jobs"
      }
      env {
        PGHOST     = "db.service.nomad"
        PGUSER     = "postgres"
        PGPASSWORD = "${secret.shop.password}"
      }
      resources { memory = 128 }
    }
  }
}
