# A web service that the ingress publishes under a host name.
variable "host" {
  default = "shop.example.test"
}

job "site" {
  update {
    min_healthy_time = "2s"
  }

  group "web" {
    count = 2

    network {
      port "http" {}
    }

    service {
      name     = "site"
      port     = "http"
      provider = "nomad"
      tags     = ["ingress.host=${var.host}"]

      check {
        type     = "tcp"
        interval = "1s"
        timeout  = "1s"
      }
    }

    task "web" {
      driver = "docker"
      config {
        image = "shop/web:1"
        ports = ["http"]
      }
    }
  }
}
