# Clones a git repository at a tag.
# needs: git
# ends: complete
# log show: release one
variable "downloads" {
  default = "http://127.0.0.1:8000"
}

job "artifact-git" {
  type = "batch"
  group "g" {
    task "show" {
      driver = "raw_exec"

      artifact {
        source      = "git::${var.downloads}/site.git"
        destination = "local/site"
        options {
          ref = "v1"
        }
      }

      config {
        command = "cat"
        args    = ["local/site/README"]
      }
    }
  }
}
