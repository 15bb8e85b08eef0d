# A job with most kinds of blocks, each of which changes with the variable. No node fits it.
variable "n" {
  type = number
}

job "web" {
  datacenters = ["far", "far-${var.n}"]
  priority    = 50 + var.n
  meta {
    release = var.n
  }
  constraint {
    attribute = "${meta.rack}"
    value     = "r${var.n}"
  }
  affinity {
    attribute = "${meta.floor}"
    value     = "f${var.n}"
  }
  spread {
    attribute = "${meta.room}"
    target "a" {
      percent = 10 * var.n
    }
  }
  ui {
    description = "release ${var.n}"
  }

  group "work" {
    count = var.n
    update {
      max_parallel = var.n
    }
    migrate {
      max_parallel = var.n
    }
    restart {
      attempts = var.n
    }
    reschedule {
      delay = "${var.n}m"
    }
    disconnect {
      lost_after = "${var.n}h"
    }
    ephemeral_disk {
      size = 300 * var.n
    }
    scaling {
      max = 5 * var.n
    }
    volume "data" {
      type   = "host"
      source = "data-${var.n}"
    }
    network {
      port "http" {
        to = 80 + var.n
      }
      port "admin" {
        static = 9000 + var.n
      }
      dns {
        servers = ["192.0.2.${var.n}"]
      }
    }
    service {
      name     = "web"
      provider = "nomad"
      port     = "http"
      tags     = ["all", "v${var.n}"]
      check {
        name     = "alive"
        type     = "http"
        path     = "/${var.n}"
        interval = "5s"
        timeout  = "1s"
        header {
          Release = ["${var.n}"]
        }
        check_restart {
          limit = var.n
        }
      }
    }

    task "main" {
      driver       = "raw_exec"
      kill_timeout = "${var.n}s"
      config {
        command = "/bin/sleep"
        args    = ["${var.n}"]
      }
      env {
        RELEASE = var.n
      }
      resources {
        cpu = 100 * var.n
        device "gpu" {
          count = var.n
        }
      }
      logs {
        max_files = var.n
      }
      artifact {
        source = "http://127.0.0.1:1/${var.n}.tgz"
      }
      template {
        destination = "local/release"
        data        = "${var.n}"
        wait {
          min = "${var.n}s"
          max = "9s"
        }
      }
      volume_mount {
        volume      = "data"
        destination = "/data/${var.n}"
      }
      identity {
        name = "other"
        aud  = ["a${var.n}"]
        ttl  = "1h"
      }
      action "greet" {
        command = "/bin/echo"
        args    = ["${var.n}"]
      }
    }

    task "quiet" {
      driver = "raw_exec"
      config {
        command = "/bin/true"
      }
      lifecycle {
        hook    = "prestart"
        sidecar = var.n > 1
      }
    }
  }
}
