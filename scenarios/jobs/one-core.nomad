# Batch work on a core of its own, on every node.
job "core" {
  type = "sysbatch"

  group "work" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/work"
      }
      resources {
        cores = 1
      }
    }
  }
}
