variable "journal" {
  default = "/var/lib/shop/journal"
}

job "backfill" {
  type = "batch"
  group "work" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo $NOMAD_JOB_ID >> ${var.journal}; until [ -e ${var.journal}.go ]; do sleep 0.2; done"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
