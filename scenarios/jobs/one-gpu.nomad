# A service whose instances need one GPU each.
job "one-gpu" {
  datacenters = ["dc1"]
  type        = "service"

  group "one-gpu" {
    count = 1

    task "server" {
      driver = "raw_exec"

      config {
        command = "/usr/bin/web-server"
        args    = ["-listen", "127.0.0.1:8080"]
      }

      resources {
        cpu    = 500
        memory = 256

        device "nvidia/gpu" {}
      }
    }
  }
}
