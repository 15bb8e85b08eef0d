# Containers as people run them: a group in a network of its own with a task before and one beside, and a cache on the host's.
job "containers" {
  group "app" {
    count = 2

    network {
      mode = "bridge"
      port "http" {
        to = 8080
      }
      dns {
        servers  = ["10.0.0.53"]
        searches = ["shop.test"]
      }
    }

    service {
      name     = "app"
      port     = "http"
      provider = "nomad"

      check {
        type     = "http"
        path     = "/health"
        interval = "5s"
        timeout  = "1s"
      }
    }

    task "schema" {
      driver = "docker"
      lifecycle {
        hook = "prestart"
      }
      config {
        image   = "shop/app:1"
        command = "migrate"
      }
    }

    task "app" {
      driver = "docker"
      config {
        image = "shop/app:1"
      }
      template {
        data          = "{{ range nomadService \"cache\" }}cache {{ .Address }}:{{ .Port }}\n{{ end }}"
        destination   = "local/backends"
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }
    }

    task "logs" {
      driver = "exec"
      lifecycle {
        hook    = "poststart"
        sidecar = true
      }
      config {
        command = "/usr/bin/shipper"
      }
    }
  }

  group "cache" {
    count = 2

    network {
      port "db" {
        to = 6379
      }
    }

    service {
      name     = "cache"
      port     = "db"
      provider = "nomad"

      check {
        type     = "tcp"
        interval = "5s"
        timeout  = "1s"
      }
    }

    task "redis" {
      driver = "docker"
      config {
        image = "redis"
        ports = ["db"]
      }
    }
  }
}
