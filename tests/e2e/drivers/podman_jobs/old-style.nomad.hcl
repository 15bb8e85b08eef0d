# Ports as they were written before Nomad 0.12.
job "old-style" {
  datacenters = ["dc1"]

  group "echo" {
    task "server" {
      driver = "podman"

      config {
        image   = "docker://busybox:1"
        init    = true
        command = "sh"
        args    = ["-c", "echo inside $NOMAD_PORT_http > /local/index.html; exec httpd -f -p 5678 -h /local"]

        port_map {
          http = 5678
        }
      }

      resources {
        network {
          port "http" {}
        }
      }
    }
  }
}
