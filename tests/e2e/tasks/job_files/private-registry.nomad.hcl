# Pulls an image from a registry and reports the download in the task events.
# needs: docker
# ends: complete
# event app: Driver.*Downloading image
# log app: pulled and run
variable "registry" {
  default = "127.0.0.1:5000"
}

job "private-registry" {
  type = "batch"
  group "g" {
    task "app" {
      driver = "docker"
      config {
        image              = "${var.registry}/team/tool:2"
        force_pull         = true
        image_pull_timeout = "2m"
        args               = ["echo", "pulled and run"]
      }
    }
  }
}
