# Wants to be the only writer of a host volume and of a CSI volume. So does ledger.nomad.
job "audit" {
  group "local" {
    volume "ledger" {
      type            = "host"
      source          = "ledger"
      access_mode     = "single-node-single-writer"
      attachment_mode = "file-system"
    }

    task "write" {
      driver = "exec"
      volume_mount {
        volume      = "ledger"
        destination = "/ledger"
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "date >>/ledger/starts; exec sleep 3600"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }

  group "remote" {
    volume "ledger" {
      type            = "csi"
      source          = "ledger"
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }

    task "write" {
      driver = "exec"
      volume_mount {
        volume      = "ledger"
        destination = "/ledger"
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "date >>/ledger/starts; exec sleep 3600"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
