variable "journal" {
  default = "/var/lib/shop/journal"
}

job "sweep" {
  type = "sysbatch"
  group "work" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo $NOMAD_JOB_ID-${node.unique.name} >> ${var.journal}"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
