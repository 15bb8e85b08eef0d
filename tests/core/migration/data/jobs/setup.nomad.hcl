variable "journal" {
  default = "/var/lib/shop/journal"
}

job "setup" {
  type = "batch"
  group "work" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo $NOMAD_JOB_ID >> ${var.journal}"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
