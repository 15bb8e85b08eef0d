# The registry does not have the image: the event names it.
# needs: docker
# ends: failed
# event app: Failed to pull
# not event app: Started
variable "registry" {
  default = "127.0.0.1:5000"
}

job "missing-image" {
  type = "batch"
  group "g" {
    restart {
      attempts = 0
      mode     = "fail"
    }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "app" {
      driver = "docker"
      config {
        image = "${var.registry}/no/such:1"
      }
    }
  }
}
