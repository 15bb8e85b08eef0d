# A task that runs as the user nobody in its own chroot and PID namespace.
# needs: exec
# ends: complete
# log look: user nobody
# log look: first process sh
# log look: no home
job "exec-alone" {
  type = "batch"

  group "g" {
    task "look" {
      driver = "exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "echo user $(id -un); echo first process $(cat /proc/1/comm); ls /root /home 2>/dev/null || echo no home"]
      }
    }
  }
}
