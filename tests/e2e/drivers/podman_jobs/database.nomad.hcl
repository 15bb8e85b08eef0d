# A database on a host volume, with minimal privileges and tuned limits.
job "database" {
  group "db" {
    volume "data" {
      type   = "host"
      source = "data"
    }

    task "postgres" {
      driver = "podman"
      user   = "999:999"

      volume_mount {
        volume        = "data"
        destination   = "/srv/${NOMAD_TASK_NAME}"
        selinux_label = "Z"
      }

      config {
        image           = "docker.io/library/busybox:1"
        init            = true
        args            = ["sh", "-c", "cat /secrets/password >> /srv/postgres/state; exec sleep 1000"]
        readonly_rootfs = true
        tmpfs           = ["/var/run/postgresql:size=1m,mode=1777"]
        cap_drop        = ["ALL"]
        security_opt    = ["no-new-privileges"]

        shm_size           = "16m"
        memory_reservation = "32m"
        pids_limit         = 50
        cpu_hard_limit     = true
        oom_score_adj      = 200

        ulimit {
          nofile = "512:1000"
          nproc  = "4096"
        }
        sysctl = {
          "net.core.somaxconn" = "1234"
        }
      }

      template {
        data        = "hunter2\n"
        destination = "secrets/password"
      }

      resources {
        cpu    = 200
        memory = 64
      }
    }
  }
}
