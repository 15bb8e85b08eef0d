# Extracts one subdirectory of an archive into the shared allocation directory.
# ends: complete
# log show: the handbook
variable "downloads" {
  default = "http://127.0.0.1:8000"
}

job "artifact-zip-subdir" {
  type = "batch"
  group "g" {
    task "show" {
      driver = "raw_exec"

      artifact {
        source      = "${var.downloads}/bundle.zip//docs"
        destination = "../alloc/docs"
      }

      config {
        command = "cat"
        args    = ["${NOMAD_ALLOC_DIR}/docs/handbook.txt"]
      }
    }
  }
}
