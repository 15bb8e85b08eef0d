# A proxy that uses host networking on every node and reloads when its template changes.
job "ingress" {
  type = "system"

  group "proxy" {
    network {
      port "web" { static = 8080 }
    }

    task "proxy" {
      driver      = "podman"
      kill_signal = "SIGQUIT"

      config {
        image        = "docker.io/library/busybox:1"
        network_mode = "host"
        ports        = ["web"]
        volumes      = ["local/site:/srv/site:ro"]
        command      = "sh"
        args = ["-c", <<-EOT
          trap 'echo reloaded' HUP
          trap 'echo draining; exit 0' QUIT
          httpd -p ${NOMAD_PORT_web} -h /srv/site
          while true; do sleep 1 & wait; done
        EOT
        ]
      }

      template {
        data          = "{{ with nomadVar \"nomad/jobs/ingress\" }}{{ .banner }}{{ end }}"
        destination   = "local/site/index.html"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "0s"
      }

      resources {
        memory = 32
      }
    }
  }
}
