job "ledger" {
  namespace = "billing"
  update {
    min_healthy_time = "100ms"
  }
  group "work" {
    volume "data" {
      type            = "host"
      source          = "ledger"
      sticky          = true
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "exec sleep 3600"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
