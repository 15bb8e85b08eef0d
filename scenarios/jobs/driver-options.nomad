# Tasks that use most of what their drivers can be told.
job "options" {
  datacenters = ["dc1"]

  meta {
    owner = "shop"
  }

  group "docker" {
    network {
      port "http" {
        to = 8080
      }
      port "admin" {
        static       = 9100
        host_network = "inner"
      }
      dns {
        servers = ["10.0.0.53"]
        options = ["ndots:2"]
      }
    }

    task "wide" {
      driver = "docker"
      user   = "app"
      env {
        PLACE = "${node.datacenter}/${attr.kernel.name}/${meta.rack}/${NOMAD_META_owner}"
      }
      config {
        image              = "registry.test/shop/app@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
        entrypoint         = ["/bin/sh", "-c"]
        command            = "exec app"
        args               = ["--port", "${NOMAD_PORT_http}"]
        ports              = ["http", "admin"]
        hostname           = "app-${NOMAD_ALLOC_INDEX}"
        work_dir           = "/srv"
        init               = true
        tty                = true
        interactive        = true
        privileged         = true
        readonly_rootfs    = true
        network_mode       = "shop"
        network_aliases    = ["app"]
        ipv4_address       = "172.20.0.9"
        mac_address        = "02:42:ac:14:00:09"
        extra_hosts        = ["db.test:10.0.0.9"]
        dns_search_domains = ["shop.test"]
        cap_add            = ["net_admin"]
        cap_drop           = ["mknod"]
        group_add          = ["audio"]
        ipc_mode           = "host"
        pid_mode           = "host"
        uts_mode           = "host"
        userns_mode        = "host"
        cgroupns           = "host"
        runtime            = "runc"
        cpu_hard_limit     = true
        pids_limit         = 50
        shm_size           = 67108864
        oom_score_adj      = 100
        security_opt       = ["seccomp=/etc/seccomp.json", "no-new-privileges"]
        volumes            = ["local/site:/srv/site:ro", "/srv/shared:/shared"]
        labels {
          team = "shop"
        }
        sysctl = {
          "net.core.somaxconn" = "1024"
        }
        ulimit {
          nofile = "1024:2048"
          nproc  = "512"
        }
        storage_opt {
          size = "1G"
        }
        healthchecks {
          disable = true
        }
        logging {
          type = "journald"
          config {
            tag = "app"
          }
        }
        devices {
          host_path          = "/dev/fuse"
          cgroup_permissions = "rw"
        }
        mount {
          type   = "bind"
          source = "local"
          target = "/srv/local"
          bind_options {
            propagation = "rprivate"
          }
        }
        mount {
          type   = "volume"
          source = "cache"
          target = "/cache"
          volume_options {
            no_copy = true
            labels {
              kept = "no"
            }
            driver_config {
              name = "local"
              options {
                type = "tmpfs"
              }
            }
          }
        }
        mount {
          type   = "tmpfs"
          target = "/scratch"
          tmpfs_options {
            size = 1048576
            mode = 448
          }
        }
      }
      resources {
        cores      = 1
        memory     = 64
        memory_max = 128
      }
    }

    task "login" {
      driver = "docker"
      config {
        image      = "other.test:5000/tool:2"
        force_pull = true
        auth {
          username       = "shop"
          password       = "swordfish"
          server_address = "other.test:5000"
        }
      }
      logs {
        disabled = true
      }
    }

    task "helper" {
      driver = "docker"
      config {
        image          = "helped.test/tool:3"
        auth_soft_fail = true
      }
    }

    task "loaded" {
      driver = "docker"
      artifact {
        source = "https://downloads.test/tool.tar"
        options {
          archive = false
        }
      }
      config {
        image = "tool:4"
        load  = "tool.tar"
      }
    }
  }

  group "legacy" {
    task "mapped" {
      driver = "docker"
      config {
        image = "shop/slow:1"
        port_map {
          http = 8080
        }
      }
      resources {
        network {
          port "http" {}
        }
      }
    }
  }

  group "processes" {
    network {
      port "ssh" {}
    }

    task "exec" {
      driver = "exec"
      config {
        command  = "local/app"
        args     = ["${NOMAD_ALLOC_DIR}"]
        pid_mode = "host"
        ipc_mode = "private"
        cap_add  = ["net_bind_service"]
        cap_drop = ["all"]
        work_dir = "/local"
      }
    }

    task "java" {
      driver = "java"
      config {
        class      = "shop.Main"
        class_path = "local"
        args       = ["serve"]
      }
    }

    task "qemu" {
      driver = "qemu"
      config {
        image_path      = "local/linux.img"
        accelerator     = "kvm"
        machine_type    = "q35"
        drive_interface = "virtio"
        guest_agent     = true
        args            = ["-nodefaults"]
        port_map {
          ssh = 22
        }
      }
    }

    task "raw_exec" {
      driver = "raw_exec"
      user   = "nobody"
      config {
        command       = "/usr/bin/app"
        work_dir      = "/tmp"
        oom_score_adj = 50
      }
    }
  }

  group "own-network" {
    network {
      mode     = "cni/shop"
      hostname = "shop-${NOMAD_ALLOC_INDEX}"
      port "http" {
        to = 8080
      }
      cni {
        args = {
          team = "shop"
        }
      }
    }

    service {
      name         = "inside"
      provider     = "nomad"
      port         = "http"
      address_mode = "alloc"
      check {
        type         = "tcp"
        address_mode = "alloc"
        interval     = "2s"
        timeout      = "1s"
      }
    }

    task "docker" {
      driver = "docker"
      config {
        image = "shop/app:1"
      }
    }
  }

  group "no-network" {
    network {
      mode = "none"
    }

    task "exec" {
      driver = "exec"
      config {
        command = "/usr/bin/app"
      }
    }
  }
}
