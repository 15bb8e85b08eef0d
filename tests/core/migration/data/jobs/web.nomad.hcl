job "web" {
  update {
    min_healthy_time = "100ms"
    max_parallel     = 2
  }
  group "front" {
    count          = 2
    shutdown_delay = "1s"
    constraint {
      distinct_hosts = true
    }
    migrate {
      min_healthy_time = "100ms"
    }
    network {
      port "http" {}
    }
    service {
      name     = "web"
      provider = "nomad"
      port     = "http"
    }
    task "httpd" {
      driver      = "raw_exec"
      kill_signal = "SIGTERM"
      config {
        command = "busybox"
        args    = ["httpd", "-f", "-p", "${NOMAD_ADDR_http}", "-h", "${NOMAD_TASK_DIR}"]
      }
      identity {
        file = true
      }
      template {
        data        = "{{ with nomadVar \"nomad/jobs/web\" }}{{ .greeting }}{{ end }}"
        destination = "local/index.html"
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
