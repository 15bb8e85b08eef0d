# A task of an external driver on every machine.
job "boxes" {
  type = "system"

  group "box" {
    task "app" {
      driver = "lxc"
      config {
        command = "/usr/bin/app"
      }
    }
  }
}
