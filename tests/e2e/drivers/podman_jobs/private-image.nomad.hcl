# An image that requires a registry login and is pulled at each start.
variable "password" {
  default = "swordfish"
}

job "private-image" {
  type = "batch"

  group "work" {
    restart {
      attempts = 0
    }
    reschedule {
      attempts = 0
    }

    task "main" {
      driver = "podman"

      config {
        image              = "REGISTRY/private/billing:2"
        force_pull         = true
        image_pull_timeout = "10m"

        auth {
          username   = "ci"
          password   = var.password
          tls_verify = false
        }
      }
    }
  }
}
