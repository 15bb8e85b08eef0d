# A raw_exec task that runs as a different user.
# needs: root
# ends: complete
# log who: uid=\d+\(nobody\)
job "runs-as-user" {
  type = "batch"
  group "g" {
    task "who" {
      driver = "raw_exec"
      user   = "nobody"
      config {
        command = "/usr/bin/id"
      }
    }
  }
}
