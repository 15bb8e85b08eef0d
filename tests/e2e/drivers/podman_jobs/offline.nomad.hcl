# The image is an artifact, so no registry is needed. The container's root user is not mapped to a host account.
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
