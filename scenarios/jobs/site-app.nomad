# An application on each machine, which finds the database by its name or in a file.
job "app" {
  type = "system"

  group "app" {
    task "app" {
      driver = "raw_exec"

      config {
        command = "/usr/bin/app"
      }

      template {
        destination = "local/database"
        data        = "{{ range nomadService \"db\" }}{{ .Address }}:{{ .Port }}{{ end }}"
        change_mode = "noop"
      }
    }
  }
}
