# A task whose template takes about two million steps to render.
job "heavy-template" {
  datacenters = ["*"]

  group "heavy" {
    task "program" {
      driver = "raw_exec"
      template {
        data        = "{{ $line := sprig_repeat 1000 \"x\" }}{{ range loop 32 }}{{ sprig_repeat 1000 $line | len }}\n{{ end }}"
        destination = "local/sizes"
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "cat local/sizes; exec sleep 3600"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
