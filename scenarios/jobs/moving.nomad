# A cache whose data follows it to another node.
job "moving" {
  group "cache" {
    ephemeral_disk {
      migrate = true
    }

    task "cache" {
      driver = "docker"
      config {
        image = "shop/cache:1"
      }
    }
  }
}
