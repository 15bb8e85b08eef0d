# Batch work with a time limit.
job "limited" {
  type = "batch"

  group "work" {
    max_run_duration = "10s"

    task "main" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/work"
      }
    }
  }
}
