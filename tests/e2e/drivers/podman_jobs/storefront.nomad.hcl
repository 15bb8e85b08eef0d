# Two containers and a host process share the group network, and are updated one allocation at a time.
job "storefront" {
  update {
    max_parallel     = 1
    min_healthy_time = "100ms"
  }

  group "web" {
    network {
      mode = "bridge"
      port "http" { to = 80 }
      dns {
        servers = ["10.0.0.53"]
      }
    }

    service {
      name     = "storefront"
      port     = "http"
      provider = "nomad"

      check {
        type     = "http"
        path     = "/"
        interval = "1s"
        timeout  = "1s"
      }
    }

    task "app" {
      driver = "podman"

      config {
        image        = "quay.io/shop/storefront:1"
        network_mode = "bridge"
        ports        = ["http"]
        init         = true
        extra_hosts  = ["db.shop.test:10.0.0.7"]
      }

      resources {
        memory = 32
      }
    }

    task "exporter" {
      driver = "podman"

      config {
        image = "docker.io/library/busybox:1"
        init  = true
        args  = ["sh", "-c", "until wget -qO- http://localhost/; do sleep 0.2; done; exec sleep 1000"]
      }

      resources {
        memory = 32
      }
    }

    task "probe" {
      driver = "raw_exec"

      config {
        command = "busybox"
        args    = ["sh", "-c", "until busybox wget -qO- http://127.0.0.1/; do sleep 0.2; done; exec sleep 1000"]
      }
    }
  }
}
