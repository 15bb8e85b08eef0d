# No registry: the image is an artifact. Its root is no user of the host.
job "offline" {
  type = "batch"

  group "work" {
    task "main" {
      driver = "podman"

      artifact {
        source = "http://FILES/app.tar"
        options {
          archive = false
        }
      }

      config {
        image        = "oci-archive:local/app.tar"
        network_mode = "none"
        userns       = "auto:size=65536"
      }
    }
  }
}
