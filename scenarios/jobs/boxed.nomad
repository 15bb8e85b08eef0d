# A task of an external driver, with a template that signals it and a script that runs inside it.
job "boxed" {
  group "box" {
    network {
      mode = "bridge"
      port "http" {}
    }

    task "app" {
      driver      = "lxc"
      kill_signal = "SIGTERM"

      config {
        command = "/usr/bin/app"
      }

      action "greet" {
        command = "/bin/echo"
        args    = ["an action"]
      }

      template {
        data          = "{{ with nomadVar \"nomad/jobs/boxed\" }}{{ .colour }}{{ end }}"
        destination   = "local/colour"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "0s"
      }

      template {
        data        = "{{ with nomadVar \"nomad/jobs/boxed\" }}{{ .colour }}{{ end }}"
        destination = "local/again"
        change_mode = "script"
        splay       = "0s"

        change_script {
          command       = "/bin/true"
          fail_on_error = true
        }
      }
    }
  }
}
