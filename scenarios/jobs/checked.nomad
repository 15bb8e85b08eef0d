# A service whose deployments and drains wait for its check, with either provider.
variable "provider" {
  default = "consul"
}

variable "image" {
  default = "shop/api:1"
}

job "checked" {
  update {
    max_parallel      = 1
    min_healthy_time  = "5s"
    healthy_deadline  = "60s"
    progress_deadline = "90s"
    auto_revert       = true
  }

  group "api" {
    count = 2

    migrate {
      min_healthy_time = "5s"
      healthy_deadline = "60s"
    }

    network {
      port "http" {}
    }

    service {
      name     = "api"
      port     = "http"
      provider = var.provider
      tags     = [var.image]

      check {
        type     = "http"
        path     = "/health"
        interval = "2s"
        timeout  = "1s"
      }
    }

    task "api" {
      driver = "docker"
      config {
        image = var.image
        ports = ["http"]
      }
    }
  }
}
