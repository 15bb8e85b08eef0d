# A single instance whose replacement starts first.
variable "image" {
  default = "shop/api:1"
}

variable "update_starts_first" {
  default = true
}

job "single" {
  update {
    max_parallel      = 1
    min_healthy_time  = "2s"
    healthy_deadline  = "20s"
    progress_deadline = "30s"
    auto_revert       = true
    start_before_stop = var.update_starts_first
  }

  migrate {
    min_healthy_time  = "2s"
    start_before_stop = true
  }

  group "api" {
    network {
      port "http" {
        to = 8080
      }
    }

    restart {
      attempts = 1
      delay    = "1s"
    }

    service {
      name     = "api"
      port     = "http"
      provider = "nomad"

      check {
        type     = "http"
        path     = "/health"
        interval = "1s"
        timeout  = "1s"
      }
    }

    task "api" {
      driver       = "docker"
      kill_timeout = "3s"
      config {
        image = var.image
        ports = ["http"]
      }
    }
  }
}
