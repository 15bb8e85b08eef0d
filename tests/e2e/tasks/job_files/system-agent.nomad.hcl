# A system job, which runs one allocation on every node.
# ends: running
# log agent: watching node
job "system-agent" {
  type = "system"
  group "g" {
    task "agent" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo watching node ${node.unique.name}; exec sleep 3600"]
      }
    }
  }
}
