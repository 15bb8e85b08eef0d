# Generates tasks from a list with a dynamic block.
# ends: complete
# log worker-mail: queue mail, 2 workers
# log worker-thumbs: queue thumbs, 5 workers
variable "queues" {
  type = map(number)
  default = {
    mail   = 2
    thumbs = 5
  }
}

locals {
  shell = "/bin/sh"
}

job "dynamic-workers" {
  type = "batch"
  group "workers" {
    dynamic "task" {
      for_each = var.queues
      labels   = ["worker-${task.key}"]
      content {
        driver = "raw_exec"
        config {
          command = local.shell
          args    = ["-c", "echo queue ${task.key}, ${task.value} workers"]
        }
      }
    }
  }
}
