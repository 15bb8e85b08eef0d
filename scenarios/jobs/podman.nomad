# Podman beside Docker in the network of a group, and two rootless tasks that share the network of one of them.
job "podman" {
  group "app" {
    network {
      mode = "bridge"
      port "http" {
        to = 8080
      }
      dns {
        servers = ["10.0.0.53"]
      }
    }

    task "schema" {
      driver = "podman"
      lifecycle {
        hook = "prestart"
      }
      config {
        image   = "docker://shop/app:1"
        command = "migrate"
      }
    }

    task "app" {
      driver = "podman"
      user   = "1000"
      config {
        image       = "docker://shop/app:1"
        args        = ["--port", "${NOMAD_PORT_http}"]
        extra_hosts = ["db:10.0.0.7"]
      }
    }

    task "logs" {
      driver = "docker"
      config {
        image = "shipper:1"
      }
    }
  }

  group "queue" {
    network {
      port "metrics" {
        to = 7777
      }
    }

    task "server" {
      driver = "podman"
      config {
        socket = "shop"
        image  = "quay.io/shop/queue:2"
        ports  = ["metrics"]
      }
    }

    task "exporter" {
      driver = "podman"
      config {
        socket       = "shop"
        image        = "exporter"
        network_mode = "task:server"
      }
    }
  }
}
