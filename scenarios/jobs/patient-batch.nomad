# Long batch work that waits a while for a disconnected machine.
job "render" {
  type = "batch"

  group "render" {
    disconnect {
      lost_after = "30s"
    }

    task "main" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/render"
      }
    }
  }
}
