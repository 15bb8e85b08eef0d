# A container with all that a task can wait for: a network, templates, a service, a host volume and a CSI volume.
job "storefront" {
  group "web" {
    network {
      mode = "bridge"
      port "http" {
        to = 8080
      }
    }

    volume "uploads" {
      type   = "host"
      source = "uploads"
    }

    volume "ledger" {
      type            = "csi"
      source          = "ledger"
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }

    service {
      name     = "storefront"
      port     = "http"
      provider = "nomad"

      check {
        type     = "http"
        path     = "/health"
        interval = "2s"
        timeout  = "1s"
      }
    }

    task "nginx" {
      driver = "docker"

      config {
        image   = "nginx:1.27"
        volumes = ["local/site.conf:/etc/nginx/conf.d/default.conf"]
      }

      template {
        data          = "server { listen {{ env \"NOMAD_PORT_http\" }}; }"
        destination   = "local/site.conf"
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }

      template {
        data        = "{{ with nomadVar \"nomad/jobs/storefront\" }}PASSWORD={{ .password }}{{ end }}"
        destination = "secrets/db.env"
        env         = true
      }

      volume_mount {
        volume      = "uploads"
        destination = "/srv/uploads"
      }

      volume_mount {
        volume      = "ledger"
        destination = "/srv/ledger"
      }

      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
