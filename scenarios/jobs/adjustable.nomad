# A job whose shape comes from its variables. Each item of a list adds one block.
variables {
  id       = "adjustable"
  type     = "service"
  count    = 1
  priority = 50
  pool     = ""
  driver   = "raw_exec"
  release  = "1"
  cpu      = 10
  memory   = 16
  disk     = 110
}

variable "groups" {
  type    = list(string)
  default = ["app"]
}
variable "datacenters" {
  type    = list(string)
  default = ["*"]
}
variable "services" {
  type    = list(string)
  default = []
}
variable "env" {
  type    = map(string)
  default = {}
}
variable "job_constraints" {
  type    = list(list(string)) # [attribute, operator, value]
  default = []
}
variable "constraints" {
  type    = list(list(string))
  default = []
}
variable "scaling" {
  type    = list(list(number)) # [min, max]
  default = []
}
variable "ports" {
  type    = list(any)
  default = []
}
variable "volumes" {
  type    = list(any)
  default = []
}
variable "update" {
  type    = list(any)
  default = [{}]
}
variable "periodic" {
  type    = list(any)
  default = []
}
variable "parameterized" {
  type    = list(any)
  default = []
}
variable "dependency" {
  type    = list(any)
  default = []
}

job "adjustable" {
  id          = var.id
  name        = var.id
  type        = var.type
  priority    = var.priority
  node_pool   = var.pool
  datacenters = var.datacenters

  meta { release = var.release }

  dynamic "constraint" {
    for_each = var.job_constraints
    content {
      attribute = constraint.value[0]
      operator  = constraint.value[1]
      value     = constraint.value[2]
    }
  }
  dynamic "periodic" {
    for_each = var.periodic
    content {
      crons            = periodic.value.crons
      time_zone        = try(periodic.value.zone, "UTC")
      prohibit_overlap = try(periodic.value.prohibit_overlap, false)
      enabled          = try(periodic.value.enabled, true)
    }
  }
  dynamic "parameterized" {
    for_each = var.parameterized
    content {
      meta_optional  = ["colour"]
      max_concurrent = try(parameterized.value.max_concurrent, 0)
    }
  }
  dynamic "dependency" {
    for_each = var.dependency
    content {
      timeout = try(dependency.value.timeout, "1h")
      job {
        name   = dependency.value.name
        status = try(dependency.value.status, "jobComplete")
        match  = try(dependency.value.match, [])
      }
    }
  }

  dynamic "group" {
    for_each = var.groups
    labels   = [group.value]

    content {
      count = var.count

      ephemeral_disk { size = var.disk }
      restart { attempts = 0 }
      dynamic "reschedule" {
        for_each = var.type == "batch" ? [1] : []
        content { attempts = 0 }
      }
      dynamic "update" {
        for_each = var.type == "service" ? var.update : []
        content {
          min_healthy_time = "100ms"
          max_parallel     = try(update.value.max_parallel, 10)
          canary           = try(update.value.canary, 0)
          auto_revert      = try(update.value.auto_revert, false)
          health_check     = try(update.value.health_check, "task_states")
        }
      }
      dynamic "constraint" {
        for_each = var.constraints
        content {
          attribute = constraint.value[0]
          operator  = constraint.value[1]
          value     = constraint.value[2]
        }
      }
      dynamic "scaling" {
        for_each = var.scaling
        content {
          min = scaling.value[0]
          max = scaling.value[1]
        }
      }
      dynamic "network" {
        for_each = var.ports
        content {
          port "http" {
            static           = try(network.value.static, 0)
            host_network     = try(network.value.host_network, "default")
            ignore_collision = try(network.value.ignore_collision, false)
          }
        }
      }
      dynamic "service" {
        for_each = var.services
        content {
          name     = service.value
          provider = "nomad"
          port     = "http"
          tags     = [group.value]
        }
      }
      dynamic "volume" {
        for_each = var.volumes
        labels   = ["data"]
        content {
          type            = try(volume.value.type, "host")
          source          = volume.value.source
          access_mode     = try(volume.value.mode, "")
          attachment_mode = can(volume.value.mode) ? try(volume.value.attachment, "file-system") : ""
          read_only       = try(volume.value.read_only, false)
          per_alloc       = try(volume.value.per_alloc, false)
          sticky          = try(volume.value.sticky, false)
        }
      }

      task "app" {
        driver = var.driver
        env    = var.env

        config { command = "/bin/app" }
        logs {
          max_files     = 1
          max_file_size = 1
        }
        resources {
          cpu    = var.cpu
          memory = var.memory
        }
      }
    }
  }
}
