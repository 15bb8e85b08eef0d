# Wants an even spread over the nodes, but keeps data on them.
job "store" {
  group "store" {
    count = 2

    spread {
      attribute = "${node.unique.name}"
    }

    ephemeral_disk {
      sticky = true
    }

    task "store" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/store"
      }
    }
  }
}
