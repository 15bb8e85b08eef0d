# A CSI plugin on every node. The simulated host answers in its place.
job "storage" {
  type = "system"

  group "plugin" {
    task "plugin" {
      driver = "raw_exec"
      csi_plugin {
        id   = "storage"
        type = "monolith"
      }
      config {
        command = "/usr/local/bin/storage-plugin"
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
