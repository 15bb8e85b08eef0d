# A container on every machine.
job "collector" {
  type = "system"

  group "collector" {
    task "collector" {
      driver = "docker"
      config {
        image = "shop/collector:1"
      }
      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
