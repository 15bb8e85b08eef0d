# Less common ways to declare services.
variable "image" { default = "acme/dns:1" }

job "service-forms" {
  group "name servers" { # Consul's service IDs contain this name, so its space is escaped in URLs
    network {
      mode = "bridge"
      port "dns" {}
      port "metrics" {}
    }
    dynamic "service" { # one name on two ports, with each provider
      for_each = ["dns", "metrics"]
      content {
        name = "dns"
        port = service.value
      }
    }
    task "server" {
      driver = "docker"
      config {
        image = var.image
      }
    }
  }

  group "native" {
    network {
      mode = "bridge"
      port "dns" {}
      port "metrics" {}
    }
    dynamic "service" {
      for_each = ["dns", "metrics"]
      content {
        provider = "nomad"
        name     = "dns"
        port     = service.value
      }
    }
    service { # not listed, because the bridge has no IPv6 subnet
      provider     = "nomad"
      name         = "dns6"
      port         = "dns"
      address_mode = "alloc_ipv6"
    }
    task "server" {
      driver = "docker"
      config {
        image = var.image
      }
    }
  }
}
