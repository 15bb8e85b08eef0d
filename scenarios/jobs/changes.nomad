# With `changed`, each group differs in the one setting that it is named after.
variable "changed" { default = false }
variable "job_meta" { default = "a" }

locals {
  replaced = [
    "artifact", "config", "cores", "cpu", "device", "disk-migrate", "disk-size", "disk-sticky", "driver", "env", "group-meta",
    "identity", "logs-disabled", "memory", "memory-max", "more-tasks", "mount", "named-identity", "port", "render-templates",
    "secrets-size", "task-meta", "task-name", "template", "template-mode", "user", "volume",
  ]
  in_place = [
    "affinity", "constraint", "disconnect", "hidden-meta", "kill-timeout", "log-files", "migrate", "reschedule", "restart", "service",
    "spread", "template-pace", "update",
  ]
  # The value of a group is its name if it has changed.
  groups = { for name in concat(local.replaced, local.in_place) : name => var.changed ? name : "" }
}

job "changes" {
  meta { of_job = var.job_meta }

  dynamic "group" {
    for_each = local.groups
    labels   = [group.key]

    content {
      meta {
        of_group = group.value == "group-meta" ? "b" : "a"
        of_both  = group.value == "hidden-meta" ? "b" : "a"
      }
      affinity {
        attribute = "${node.datacenter}"
        value     = group.value == "affinity" ? "dc2" : "dc1"
      }
      constraint {
        attribute = "${node.datacenter}"
        operator  = "!="
        value     = group.value == "constraint" ? "dc3" : "dc2"
      }
      spread { attribute = group.value == "spread" ? "${node.class}" : "${node.datacenter}" }
      disconnect { lost_after = group.value == "disconnect" ? "2h" : "1h" }
      migrate { max_parallel = group.value == "migrate" ? 2 : 1 }
      reschedule { delay = group.value == "reschedule" ? "20s" : "30s" }
      update { min_healthy_time = group.value == "update" ? "2s" : "1s" }
      restart {
        attempts         = group.value == "restart" ? 3 : 2
        render_templates = group.value == "render-templates"
      }
      ephemeral_disk {
        size    = group.value == "disk-size" ? 110 : 100
        sticky  = group.value == "disk-sticky" || group.key == "disk-migrate"
        migrate = group.value == "disk-migrate"
      }
      network {
        port "http" { to = group.value == "port" ? 81 : 80 }
      }
      dynamic "service" {
        for_each = group.key == "service" ? [1] : []
        content {
          provider = "nomad"
          tags     = [var.changed ? "b" : "a"]
        }
      }
      dynamic "volume" {
        for_each = contains(["mount", "volume"], group.key) ? [1] : []
        labels   = ["data"]
        content {
          type      = "host"
          source    = "data"
          read_only = group.value == "volume"
        }
      }

      dynamic "task" {
        for_each = group.value == "more-tasks" ? ["app", "other"] : [group.value == "task-name" ? "other" : "app"]
        labels   = [task.value]

        content {
          driver       = group.value == "driver" || group.key == "mount" ? "exec" : "raw_exec"
          user         = group.value == "user" ? "nobody" : ""
          kill_timeout = group.value == "kill-timeout" ? "6s" : "5s"

          config { command = group.value == "config" ? "/bin/b" : "/bin/a" }
          env { VALUE = group.value == "env" ? "b" : "a" }
          meta {
            of_task = group.value == "task-meta" ? "b" : "a"
            of_both = "task"
          }
          logs {
            disabled      = group.value == "logs-disabled"
            max_files     = group.value == "log-files" ? 3 : 2
            max_file_size = 1
          }
          resources {
            cpu        = group.key == "cores" ? 0 : group.value == "cpu" ? 20 : 10
            cores      = group.key != "cores" ? 0 : var.changed ? 2 : 1
            memory     = group.value == "memory" ? 32 : 16
            memory_max = group.value == "memory-max" ? 128 : 64
            secrets    = group.value == "secrets-size" ? 2 : 1

            dynamic "device" {
              for_each = group.key == "device" ? [var.changed ? "nvidia/gpu" : "gpu"] : []
              labels   = [device.value]
              content {}
            }
          }
          dynamic "artifact" {
            for_each = group.key == "artifact" ? [1] : []
            content { source = var.changed ? "https://downloads.test/b" : "https://downloads.test/a" }
          }
          dynamic "identity" {
            for_each = group.key == "identity" ? [1] : []
            content { env = var.changed }
          }
          dynamic "identity" {
            for_each = group.key == "named-identity" ? [1] : []
            content {
              name = "other"
              aud  = [var.changed ? "b" : "a"]
            }
          }
          dynamic "template" {
            for_each = contains(["template", "template-mode", "template-pace"], group.key) ? [1] : []
            content {
              data         = group.value == "template" ? "b" : "a"
              destination  = "local/value"
              change_mode  = group.value == "template-mode" ? "noop" : "restart"
              max_parallel = group.key != "template-pace" ? 0 : var.changed ? 2 : 1
            }
          }
          dynamic "volume_mount" {
            for_each = group.key == "mount" ? [1] : []
            content {
              volume      = "data"
              destination = var.changed ? "/b" : "/a"
            }
          }
        }
      }
    }
  }
}
