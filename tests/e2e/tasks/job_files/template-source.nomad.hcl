# Renders a template that is downloaded as an artifact.
# ends: complete
# log show: name = template-source
variable "downloads" {
  default = "http://127.0.0.1:8000"
}

job "template-source" {
  type = "batch"
  group "g" {
    task "show" {
      driver = "raw_exec"

      artifact {
        source      = "${var.downloads}/app.conf.tpl"
        destination = "local/templates"
      }

      template {
        source          = "local/templates/app.conf.tpl"
        destination     = "local/app.conf"
        left_delimiter  = "[["
        right_delimiter = "]]"
        perms           = "600"
      }

      config {
        command = "/bin/sh"
        args    = ["-c", "cat local/app.conf; stat -c 'mode %a' local/app.conf"]
      }
    }
  }
}
