# A sysbatch job, which runs once on every node.
# ends: complete
# log clean: cleaned
job "sysbatch-cleanup" {
  type        = "sysbatch"
  datacenters = ["*"]
  group "g" {
    task "clean" {
      driver = "raw_exec"
      config {
        command = "echo"
        args    = ["cleaned"]
      }
    }
  }
}
