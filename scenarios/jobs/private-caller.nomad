# A container on each machine's default bridge.
job "caller" {
  type = "system"

  group "caller" {
    task "caller" {
      driver = "docker"

      config {
        image = "caller:1"
      }
    }
  }
}
