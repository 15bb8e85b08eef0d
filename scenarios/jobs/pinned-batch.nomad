# Work that reserves a core on each client for a while.
job "pinned" {
  type = "sysbatch"

  group "g" {
    task "work" {
      driver = "raw_exec"
      config {
        command = "/bin/work"
      }
      resources {
        cores = 1
      }
    }
  }
}
