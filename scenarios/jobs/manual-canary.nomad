# An update of this job waits until an operator promotes its canaries.
variable "image" { default = "acme/web:1" }
variable "workers" { default = 2 }

job "manual-canary" {
  update {
    canary = 1
  }
  group "web" {
    count = 2
    task "server" {
      driver = "docker"
      config {
        image = var.image
      }
    }
  }
  group "workers" {
    count = var.workers
    task "worker" {
      driver = "docker"
      config {
        image = var.image
      }
    }
  }
}
