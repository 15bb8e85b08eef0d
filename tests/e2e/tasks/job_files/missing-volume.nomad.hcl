# No node has the volume, so nothing is placed.
# ends: unplaced
# says: missing compatible host volumes
job "missing-volume" {
  type = "batch"
  group "g" {
    volume "ledger" {
      type   = "host"
      source = "no-such-volume"
    }
    task "app" {
      driver = "raw_exec"
      config {
        command = "true"
      }
    }
  }
}
