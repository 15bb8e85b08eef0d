# A task that runs as root can modify its chroot without affecting the host.
# needs: exec
# ends: complete
# log change: task-made
job "exec-root-writes" {
  type = "batch"

  group "g" {
    task "change" {
      driver = "exec"
      user   = "root"

      config {
        command = "/bin/bash"
        args    = ["-c", "echo task-made > /etc/nomad-e2e-mark && cat /etc/nomad-e2e-mark"]
      }
    }
  }
}
