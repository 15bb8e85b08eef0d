# Podman tasks that use the driver's options for programs, mounts, limits, security and namespaces.
job "podman-options" {
  datacenters = ["dc1"]

  group "app" {
    task "confined" {
      driver = "podman"
      config {
        image              = "shop/app:1"
        entrypoint         = ["/bin/app", 8080]
        volumes            = ["local/data:/data", "/srv/shared:/shared:ro"]
        tmpfs              = ["/run", "/tmp:size=64m"]
        cpu_hard_limit     = true
        cpu_cfs_period     = 50000
        memory_reservation = "32m"
        memory_swap        = "1g"
        shm_size           = "16m"
        ipc_mode           = "shareable"
        static_ips         = ["10.88.0.9"]
        static_mac         = "02:42:0a:58:00:09"
        userns             = "auto:size=65536,uidmapping=0:100000:1000"
        security_opt = [
          "no-new-privileges", "label=nested", "label=type:shop_t", "apparmor=shop", "proc-opts=nosuid,noexec",
          "mask=/proc/acpi:/proc/keys", "systempaths=unconfined",
        ]
        ulimit {
          nofile = "1024:4096"
        }
      }
    }

    task "neighbour" {
      driver = "podman"
      config {
        image      = "shop/app:1"
        entrypoint = "/bin/watch"
        ipc_mode   = "task:confined"
        userns     = "nomap"
        logging {
          driver = "journald"
        }
      }
    }

    task "loaded" {
      driver = "podman"
      artifact {
        source = "https://downloads.test/tool.tar"
        options {
          archive = false
        }
      }
      config {
        image = "oci-archive:local/tool.tar"
      }
    }
  }
}
