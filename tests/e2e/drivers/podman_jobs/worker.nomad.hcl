# One script notifies the worker of a new queue, and another checks its health. As PID 1, the worker ignores SIGTERM.
job "worker" {
  group "worker" {
    task "worker" {
      driver       = "podman"
      kill_timeout = "500ms"

      config {
        image = "docker.io/library/busybox:1"
        args  = ["sh", "-c", "cp /local/queue /tmp; exec sleep 1000"]
      }

      template {
        data        = "{{ with nomadVar \"nomad/jobs/worker\" }}{{ .queue }}{{ end }}"
        destination = "local/queue"
        splay       = "0s"
        change_mode = "script"

        change_script {
          command = "cp"
          args    = ["/local/queue", "/tmp"]
          timeout = "30s"
        }
      }

      service {
        name = "worker"

        check {
          name     = "has a queue"
          type     = "script"
          command  = "sh"
          args     = ["-c", "if grep none /tmp/queue; then exit 2; fi"]
          interval = "2s"
          timeout  = "10s"
        }
      }
    }
  }
}
