# Like a pod: one task has the ports, and the other joins its network.
job "pod" {
  group "queue" {
    network {
      port "metrics" { to = 7777 }
    }

    restart {
      attempts = 5
      delay    = "200ms"
    }

    task "server" {
      driver = "podman"

      config {
        image    = "docker://busybox:1"
        hostname = "queue"
        ports    = ["metrics"]
        init     = true
        args     = ["sh", "-c", "echo 3 waiting > /local/index.html; exec httpd -f -p 127.0.0.1:8222 -h /local"]
      }

      resources {
        memory = 32
      }
    }

    task "exporter" {
      driver = "podman"

      config {
        image        = "docker://busybox:1"
        network_mode = "task:server"
        init         = true
        args = [
          "sh", "-c",
          "until wget -qO /local/index.html http://127.0.0.1:8222/; do sleep 0.2; done; exec httpd -f -p 7777 -h /local",
        ]
      }

      resources {
        memory = 32
      }
    }
  }
}
