# Downloads one file with a request header and saves it under a different name.
# ends: complete
# log show: token was s3cret
variable "downloads" {
  default = "http://127.0.0.1:8000"
}

job "artifact-file" {
  type = "batch"
  group "g" {
    task "show" {
      driver = "raw_exec"

      artifact {
        source      = "${var.downloads}/private/token"
        mode        = "file"
        destination = "local/received.txt"
        headers {
          X-Auth = "s3cret"
        }
      }

      config {
        command = "cat"
        args    = ["local/received.txt"]
      }
    }
  }
}
