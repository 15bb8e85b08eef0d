# Its image takes longer to pull than anybody waits.
job "huge" {
  group "model" {
    task "model" {
      driver = "docker"
      config {
        image              = "shop/huge:1"
        image_pull_timeout = "20s"
      }
    }
  }
}
