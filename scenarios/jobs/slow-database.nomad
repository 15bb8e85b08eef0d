# A database that cannot run beside its replacement, and whose downloads are slow.
variable "image" {
  default = "shop/db:1"
}

job "db" {
  group "db" {
    update {
      min_healthy_time  = "2s"
      healthy_deadline  = "50s"
      progress_deadline = "60s"
      auto_revert       = true
      start_before_stop = true
    }

    ephemeral_disk {
      sticky = true
    }

    network {
      port "sql" {
        static = 5432
      }
    }

    task "db" {
      driver = "docker"
      artifact {
        source = "https://releases.example/extensions.tar.gz"
      }
      config {
        image = var.image
        ports = ["sql"]
      }
    }
  }
}
