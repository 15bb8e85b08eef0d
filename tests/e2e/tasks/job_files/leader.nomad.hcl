# When the leader task exits, the other tasks are stopped.
# ends: complete
# event helper: Leader Task Dead
job "leader" {
  type = "batch"
  group "g" {
    task "main" {
      driver = "raw_exec"
      leader = true
      config {
        command = "sleep"
        args    = ["1"]
      }
    }
    task "helper" {
      driver = "raw_exec"
      config {
        command = "sleep"
        args    = ["3600"]
      }
    }
  }
}
