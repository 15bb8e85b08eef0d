# Uses many options of the docker driver together.
# needs: docker
# ends: complete
# log all: host web-1
# log all: in /tmp
# log all: limit 2048
# log all: mount tmpfs on /scratch
# log all: bound from the task
# log all: read-only root
# log all: hosts 10.1.2.3
job "docker-options" {
  type = "batch"
  group "g" {
    task "all" {
      driver = "docker"

      template {
        data        = "bound from the task"
        destination = "local/bound.txt"
      }

      config {
        image           = "busybox:1.36"
        entrypoint      = ["/bin/sh", "-c"]
        command         = "echo host $(hostname); echo in $(pwd); echo limit $(ulimit -n); grep scratch /proc/mounts | sed 's/^/mount /;s/ \\/scratch/ on \\/scratch/'; cat /etc/bound.txt; echo; touch /x 2>/dev/null || echo read-only root; grep db.internal /etc/hosts | sed 's/^/hosts /'"
        hostname        = "web-1"
        work_dir        = "/tmp"
        readonly_rootfs = true
        init            = true
        cap_drop        = ["net_raw"]
        extra_hosts     = ["db.internal:10.1.2.3"]
        shm_size        = 67108864
        labels {
          team = "shop"
        }
        ulimit {
          nofile = "2048:2048"
        }
        mount {
          type   = "tmpfs"
          target = "/scratch"
          tmpfs_options {
            size = 1048576
          }
        }
        mounts = [
          {
            type     = "bind"
            source   = "local/bound.txt"
            target   = "/etc/bound.txt"
            readonly = true
          }
        ]
      }
    }
  }
}
