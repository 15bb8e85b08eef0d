# A script embedded in the job file as a heredoc.
# ends: complete
# log backup: backed up 2 files
job "heredoc-script" {
  datacenters = ["dc1"]
  type        = "batch"

  group "backup" {
    ephemeral_disk {
      size = 150
    }

    task "backup" {
      driver = "raw_exec"

      template {
        data = <<EOH
#!/bin/bash
set -euo pipefail
mkdir -p "$NOMAD_TASK_DIR/in"
touch "$NOMAD_TASK_DIR/in/a" "$NOMAD_TASK_DIR/in/b"
tar -czf "$NOMAD_ALLOC_DIR/data/backup.tgz" -C "$NOMAD_TASK_DIR" in
echo "backed up $(tar -tzf "$NOMAD_ALLOC_DIR/data/backup.tgz" | grep -vc '/$') files"
EOH

        destination = "local/backup.sh"
        perms       = "755"
      }

      config {
        command = "local/backup.sh"
      }
    }
  }
}
