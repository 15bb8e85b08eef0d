job "collector" {
  type = "system"
  update {
    min_healthy_time = "100ms"
  }
  group "work" {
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
