# Each driver in each network mode, with a service for each group that has a network.
job "dns" {
  spread {
    attribute = "${node.unique.name}"
  }

  dynamic "group" {
    for_each = ["host", "bridge", "none"]
    labels   = [group.value]
    content {
      count = group.value == "none" ? 1 : 3
      network {
        mode = group.value
        dynamic "port" {
          for_each = group.value == "none" ? [] : ["http"]
          labels   = [port.value]
          content {}
        }
      }
      dynamic "service" {
        for_each = group.value == "none" ? [] : [group.value]
        content {
          name     = service.value
          provider = "nomad"
          port     = "http"
          tags     = ["number-$${NOMAD_ALLOC_INDEX}"]
        }
      }
      dynamic "task" {
        for_each = ["raw_exec", "exec"]
        labels   = [task.value]
        content {
          driver = task.value
          config {
            command = "/bin/server"
          }
        }
      }
      dynamic "task" {
        for_each = ["docker", "podman"]
        labels   = [task.value]
        content {
          driver = task.value
          config {
            image = "app:1"
          }
        }
      }
    }
  }
}
