# Each group has a mistake that only its driver can find.
job "wrong" {
  type        = "batch"
  datacenters = ["dc2"]

  reschedule {
    attempts  = 0
    unlimited = false
  }

  group "no-image" {
    task "task" {
      driver = "docker"
      config {}
    }
  }

  group "bad-name" {
    task "task" {
      driver = "docker"
      config {
        image = "Shop/App"
      }
    }
  }

  group "unknown-key" {
    task "task" {
      driver = "docker"
      config {
        image = "app"
        imgae = "app"
      }
    }
  }

  group "privileged" {
    task "task" {
      driver = "docker"
      config {
        image      = "app"
        privileged = true
      }
    }
  }

  group "capability" {
    task "task" {
      driver = "docker"
      config {
        image   = "app"
        cap_add = ["sys_admin"]
      }
    }
  }

  group "host-volume" {
    task "task" {
      driver = "docker"
      config {
        image   = "app"
        volumes = ["/etc:/host"]
      }
    }
  }

  group "bad-volume" {
    task "task" {
      driver = "docker"
      config {
        image   = "app"
        volumes = ["nowhere"]
      }
    }
  }

  group "unknown-port" {
    task "task" {
      driver = "docker"
      config {
        image = "app"
        ports = ["http"]
      }
    }
  }

  group "runtime" {
    task "task" {
      driver = "docker"
      config {
        image   = "app"
        runtime = "kata"
      }
    }
  }

  group "ulimit" {
    task "task" {
      driver = "docker"
      config {
        image  = "app"
        ulimit = { nofile = "many" }
      }
    }
  }

  group "cpu-period" {
    task "task" {
      driver = "docker"
      config {
        image          = "app"
        cpu_hard_limit = true
        cpu_cfs_period = -1
      }
    }
  }

  group "profile" {
    task "task" {
      driver = "docker"
      config {
        image        = "app"
        security_opt = ["seccomp=/etc/missing.json"]
      }
    }
  }

  group "mount-type" {
    task "task" {
      driver = "docker"
      config {
        image  = "app"
        mounts = [{ type = "pipe", target = "/p" }]
      }
    }
  }

  group "mount-outside" {
    task "task" {
      driver = "docker"
      config {
        image  = "app"
        mounts = [{ type = "bind", source = "../../..", target = "/p" }]
      }
    }
  }

  group "device" {
    task "task" {
      driver = "docker"
      config {
        image   = "app"
        devices = [{ host_path = "/dev/fuse", cgroup_permissions = "xyz" }]
      }
    }
  }

  group "no-command" {
    task "task" {
      driver = "exec"
      config {}
    }
  }

  group "pid-mode" {
    task "task" {
      driver = "exec"
      config {
        command  = "app"
        pid_mode = "shared"
      }
    }
  }

  group "exec-capability" {
    task "task" {
      driver = "exec"
      config {
        command = "app"
        cap_add = ["sys_admin"]
      }
    }
  }

  group "work-dir" {
    task "task" {
      driver = "raw_exec"
      config {
        command  = "app"
        work_dir = "relative"
      }
    }
  }

  group "no-class" {
    task "task" {
      driver = "java"
      config {}
    }
  }

  group "interface" {
    task "task" {
      driver = "qemu"
      config {
        image_path      = "local/a.img"
        drive_interface = "tape"
      }
    }
  }

  group "image-outside" {
    task "task" {
      driver = "qemu"
      config {
        image_path = "/etc/a.img"
      }
    }
  }

  group "emulator" {
    task "task" {
      driver = "qemu"
      config {
        image_path = "local/a.img"
        emulator   = "sparc"
      }
    }
  }

  group "text-for-bool" {
    task "task" {
      driver = "docker"
      config {
        image      = "shop/app:1"
        privileged = "perhaps"
      }
    }
  }

  group "text-for-number" {
    task "task" {
      driver = "docker"
      config {
        image      = "shop/app:1"
        pids_limit = "many"
      }
    }
  }

  group "list-for-text" {
    task "task" {
      driver = "docker"
      config {
        image   = "shop/app:1"
        command = ["a", "b"]
      }
    }
  }

  group "text-for-list" {
    task "task" {
      driver = "docker"
      config {
        image = "shop/app:1"
        args  = "a b"
      }
    }
  }

  group "text-for-map" {
    task "task" {
      driver = "docker"
      config {
        image  = "shop/app:1"
        labels = "a=b"
      }
    }
  }

  group "text-for-block" {
    task "task" {
      driver = "docker"
      config {
        image = "shop/app:1"
        auth  = "me"
      }
    }
  }
}
