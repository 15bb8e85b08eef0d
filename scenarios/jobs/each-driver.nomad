# One task of each driver. Templates signal some of them, or run a script inside.
job "drivers" {
  group "all" {
    task "docker" {
      driver      = "docker"
      kill_signal = "SIGQUIT"
      config {
        image = "shop/app:1"
      }
      action "greet" {
        command = "/bin/echo"
        args    = ["an action"]
      }
      template {
        data          = "{{ with nomadVar \"nomad/jobs/drivers\" }}{{ .colour }}{{ end }}"
        destination   = "local/colour"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "0s"
      }
      template {
        data        = "{{ with nomadVar \"nomad/jobs/drivers\" }}{{ .colour }}{{ end }}"
        destination = "local/again"
        change_mode = "script"
        splay       = "0s"
        change_script {
          command = "/bin/true"
        }
      }
    }

    task "exec" {
      driver      = "exec"
      kill_signal = "SIGTERM"
      config {
        command = "/usr/bin/app"
      }
      template {
        data        = "{{ with nomadVar \"nomad/jobs/drivers\" }}{{ .colour }}{{ end }}"
        destination = "local/colour"
        change_mode = "script"
        splay       = "0s"
        change_script {
          command = "/bin/sh"
          args    = ["-c", "exit 3"]
        }
      }
    }

    task "java" {
      driver = "java"
      config {
        jar_path    = "local/app.jar"
        jvm_options = ["-Xmx32m"]
      }
    }

    task "qemu" {
      driver = "qemu"
      config {
        image_path        = "local/linux.img"
        graceful_shutdown = true
      }
    }

    task "raw_exec" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/app"
      }
      template {
        data          = "{{ with nomadVar \"nomad/jobs/drivers\" }}{{ .colour }}{{ end }}"
        destination   = "local/colour"
        change_mode   = "signal"
        change_signal = "SIGUSR1"
        splay         = "0s"
      }
    }
  }
}
