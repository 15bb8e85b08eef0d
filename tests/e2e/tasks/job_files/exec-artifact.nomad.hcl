# Downloads, verifies and unpacks a program, then runs it in a chroot.
# needs: exec
# ends: complete
# log greet: greetings from greet 1.4
# event greet: Downloading Artifacts
variable "downloads" {
  type    = string
  default = "http://127.0.0.1:8000"
}

variable "greet_sha256" {
  type = string
}

job "exec-artifact" {
  datacenters = ["dc1"]
  type        = "batch"

  group "tools" {
    task "greet" {
      driver = "exec"

      artifact {
        source      = "${var.downloads}/greet-1.4.tar.gz"
        destination = "local/greet"
        options {
          checksum = "sha256:${var.greet_sha256}"
        }
      }

      config {
        command = "local/greet/bin/greet"
        args    = ["--from", "greet 1.4"]
      }
    }
  }
}
