# A service with a check, whose instances have a template that lists their serving peers.
variable "provider" {
  default = "nomad"
}

variable "build" {
  default = "1"
}

variable "only_serving" {
  default = true
}

variable "interval" {
  default = "1s"
}

variable "canary" {
  default = 0
}

job "front" {
  update {
    canary           = var.canary
    min_healthy_time = "2s"
  }

  group "web" {
    count = 3

    migrate {
      min_healthy_time = "2s"
    }

    network {
      port "http" {}
    }

    service {
      name         = "web"
      port         = "http"
      provider     = var.provider
      only_serving = var.only_serving

      check {
        type     = "http"
        path     = "/health"
        interval = var.interval
        timeout  = "1s"
      }
    }

    service {
      name     = "web-all"
      port     = "http"
      provider = var.provider
    }

    task "web" {
      driver = "docker"
      config {
        image = "shop/web:${var.build}"
        ports = ["http"]
      }

      template {
        destination = "local/peers"
        data        = "peers: {{ range nomadService \"web|serving\" }}{{ .AllocID }} {{ end }}"
        change_mode = "noop"
        wait {
          min = "500ms"
          max = "1s"
        }
      }
    }
  }
}
