# Each group breaks one rule, just beyond its limit. With `by = 0`, each is exactly at its limit, and the job is valid.
variable "by" { default = 1 }

locals {
  rules = [
    "affinity", "canary", "check", "cpu", "deadline", "destination", "disconnect", "disk", "healthy", "kill", "leaders", "logs",
    "memory", "memory-max", "mount", "port", "ports", "reschedule", "restart", "scaling-max", "scaling-min", "secrets", "spread",
    "writers",
  ]
}

job "invalid" {
  priority = 100 + var.by

  dynamic "group" {
    for_each = { for name in local.rules : name => { for rule in local.rules : rule => rule == name ? var.by : 0 } }
    labels   = [group.key]

    content {
      count = 1 + group.value.writers

      scaling {
        min = 1 + group.value.scaling-min
        max = group.key == "scaling-max" ? 1 - var.by : 2
      }
      affinity {
        attribute = "${node.class}"
        value     = "a"
        weight    = -100 - group.value.affinity
      }
      spread {
        attribute = "${node.class}"
        target "a" { percent = 60 }
        target "b" { percent = 40 + group.value.spread }
      }
      update {
        canary            = 1 - group.value.canary
        auto_promote      = true
        min_healthy_time  = "${9 + group.value.healthy}s"
        healthy_deadline  = "10s"
        progress_deadline = "${11 - group.value.deadline}s"
      }
      restart {
        attempts = 3 + group.value.restart
        delay    = "10s"
        interval = "30s"
      }
      reschedule {
        unlimited = false
        attempts  = 3
        delay     = "5s"
        max_delay = "15s"
        interval  = "${30 - group.value.reschedule}s"
      }
      disconnect {
        stop_on_client_after = "1m"
        lost_after           = "${group.value.disconnect}s"
      }
      ephemeral_disk { size = 10 - group.value.disk }
      network {
        port "a" { static = 65535 + group.value.port }
        port "b" { static = 65534 + group.value.ports }
      }
      volume "data" {
        type            = "csi"
        source          = "data"
        access_mode     = "single-node-writer"
        attachment_mode = "file-system"
      }
      service {
        provider = "nomad"
        port     = "a"
        check {
          type     = "tcp"
          interval = "${1000 - group.value.check}ms"
          timeout  = "1s"
        }
      }

      dynamic "task" {
        for_each = range(1 + group.value.leaders)
        labels   = ["app-${task.value}"]

        content {
          driver       = "exec"
          leader       = true
          kill_timeout = "${10 + 2 * group.value.kill}s"

          config { command = "/bin/app" }
          logs {
            max_files     = group.key == "logs" ? 9 + var.by : 1
            max_file_size = 1
          }
          resources {
            cpu        = 1
            cores      = group.value.cpu
            memory     = 10 - group.value.memory
            memory_max = 10 - group.value.memory-max
            secrets    = group.key == "secrets" ? 10 + var.by : 0
          }
          template {
            data        = "a"
            destination = ["../alloc/a", "local/../../../a"][group.value.destination]
          }
          volume_mount {
            volume      = ["data", "other"][group.value.mount]
            destination = "/data"
          }
        }
      }
    }
  }
}
