# Each group has a mistake that only the Podman driver can find, or asks for more than its client allows.
job "podman-wrong" {
  type        = "batch"
  datacenters = ["dc2"]

  reschedule {
    attempts  = 0
    unlimited = false
  }

  group "socket" {
    task "task" {
      driver = "podman"
      config {
        image  = "app"
        socket = "shop"
      }
    }
  }

  group "transport" {
    task "task" {
      driver = "podman"
      config {
        image = "dir:/srv/app"
      }
    }
  }

  group "download" {
    task "task" {
      driver = "podman"
      config {
        image = "oci-archive:https://downloads.test/app.tar"
      }
    }
  }

  group "archive" {
    task "task" {
      driver = "podman"
      config {
        image = "oci-archive:/srv/app.tar"
      }
    }
  }

  group "logging" {
    task "task" {
      driver = "podman"
      config {
        image = "app"
        logging {
          driver = "syslog"
        }
      }
    }
  }

  group "volume" {
    task "task" {
      driver = "podman"
      config {
        image   = "app"
        volumes = ["/etc:/host"]
      }
    }
  }

  group "size" {
    task "task" {
      driver = "podman"
      config {
        image    = "app"
        shm_size = "16"
      }
    }
  }

  group "swappiness" {
    task "task" {
      driver = "podman"
      config {
        image             = "app"
        memory_swappiness = 101
      }
    }
  }

  group "period" {
    task "task" {
      driver = "podman"
      config {
        image          = "app"
        cpu_hard_limit = true
        cpu_cfs_period = 2000000
      }
    }
  }

  group "mac" {
    task "task" {
      driver = "podman"
      config {
        image      = "app"
        static_mac = "02:42"
      }
    }
  }

  group "hosts" {
    task "task" {
      driver = "podman"
      config {
        image       = "app"
        extra_hosts = ["db"]
      }
    }
  }

  group "ipc" {
    task "task" {
      driver = "podman"
      config {
        image    = "app"
        ipc_mode = "shared"
      }
    }
  }

  group "sibling" {
    task "task" {
      driver = "podman"
      config {
        image        = "app"
        network_mode = "task:absent"
      }
    }
  }

  group "privileged" {
    task "task" {
      driver = "podman"
      config {
        image      = "app"
        privileged = true
      }
    }
  }

  group "security" {
    task "task" {
      driver = "podman"
      config {
        image        = "app"
        security_opt = ["no-new-privileges=maybe"]
      }
    }
  }

  group "userns" {
    task "task" {
      driver = "podman"
      config {
        image  = "app"
        userns = "mine"
      }
    }
  }
}
