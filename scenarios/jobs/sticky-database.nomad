# A database that returns to the dynamic host volume of volumes/host.hcl that it first got.
job "db" {
  group "db" {
    volume "data" {
      type            = "host"
      source          = "ledger"
      access_mode     = "single-node-single-writer"
      attachment_mode = "file-system"
      sticky          = true
    }

    task "db" {
      driver = "exec"
      volume_mount {
        volume      = "data"
        destination = "/var/db"
      }
      config {
        command = "/usr/bin/db"
      }
    }
  }
}
