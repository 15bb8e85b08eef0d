# A static port allows one instance on each client. A changed variable restarts them in turns.
variable "count" {
  default = 4
}

variable "release" {
  default = "1"
}

variable "start_first" {
  default = false
}

job "edge" {
  group "edge" {
    count = var.count

    migrate {
      min_healthy_time  = "2s"
      start_before_stop = var.start_first
    }

    update {
      min_healthy_time  = "2s"
      healthy_deadline  = "20s"
      progress_deadline = "40s"
    }

    disconnect {
      lost_after = "24h"
      replace    = false
    }

    spread {
      attribute = "${node.datacenter}"
    }

    network {
      port "http" {
        static = 8080
      }
    }

    task "proxy" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/proxy"
      }
      env {
        RELEASE = var.release
      }
      template {
        data         = "COLOUR={{ with nomadVar \"nomad/jobs/edge\" }}{{ .colour }}{{ end }}\n"
        destination  = "local/settings.env"
        env          = true
        splay        = "1s"
        max_parallel = 1
      }
    }
  }
}
