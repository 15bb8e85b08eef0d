# Has most blocks that a job can have. No node is in its datacenter.
job "catalog" {
  datacenters = ["lighthouse"]
  node_pool   = "edge"
  priority    = 60
  meta {
    team = "shop"
  }
  ui {
    description = "What the shop sells"
    link {
      label = "Notes"
      url   = "https://example.com/notes"
    }
  }
  constraint {
    attribute = "${attr.kernel.name}"
    value     = "linux"
  }
  affinity {
    attribute = "${meta.rack}"
    value     = "r1"
    weight    = -30
  }
  spread {
    attribute = "${node.datacenter}"
    target "lighthouse" {
      percent = 70
    }
  }
  update {
    max_parallel     = 2
    min_healthy_time = "3s"
    auto_revert      = true
  }
  group "api" {
    count = 3
    update {
      canary = 1
    }
    constraint {
      attribute = "${meta.tier}"
      operator  = "is_set"
    }
    consul {}
    disconnect {
      lost_after = "1h"
    }
    ephemeral_disk {
      migrate = true
    }
    restart {
      attempts = 7
    }
    scaling {
      min = 1
      max = 9
      policy {
        cooldown = "1m"
        check "load" {
          strategy "target-value" {
            target = 70
          }
        }
      }
    }
    network {
      mode = "bridge"
      dns {
        servers = ["192.0.2.53"]
      }
      port "http" {
        to = 8080
      }
      port "admin" {
        static = 9090
      }
    }
    service {
      name = "catalog"
      port = "http"
      tags = ["a", "b"]
      meta {
        owner = "shop"
      }
      weights {
        passing = 3
      }
      check_restart {
        limit = 3
      }
      check {
        type     = "http"
        path     = "/health"
        interval = "5s"
        timeout  = "1s"
        header {
          Accept = ["text/plain"]
        }
      }
    }
    task "server" {
      driver      = "docker"
      kill_signal = "SIGINT"
      config {
        image      = "registry.example.com/catalog:3"
        ports      = ["http"]
        args       = []
        pids_limit = 100
        shm_size   = 268435456
        labels = {
          zone = "a"
        }
        ulimit {
          nofile = "1024:2048"
        }
        mount {
          type   = "tmpfs"
          target = "/scratch"
          tmpfs_options {
            size = 100000
          }
        }
      }
      env {
        MODE = "fast"
      }
      vault {
        role = "catalog"
      }
      identity {
        name = "cloud"
        aud  = ["example.com"]
        ttl  = "1h"
        file = true
      }
      artifact {
        source = "https://example.com/prices.tar.gz"
      }
      artifact {
        source      = "https://example.com/logo.png"
        destination = "local/logo.png"
        mode        = "file"
        options {
          archive = false
        }
      }
      template {
        data          = "x"
        destination   = "local/x"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        uid           = 0
        wait {
          min = "1s"
          max = "2s"
        }
      }
      template {
        data        = "y"
        destination = "local/y"
        change_mode = "script"
        change_script {
          command = "/bin/reload"
        }
      }
      service {
        name = "${JOB}-admin"
        port = "admin"
        check {
          type     = "script"
          command  = "/bin/check"
          interval = "10s"
          timeout  = "2s"
        }
      }
      action "flush" {
        command = "/bin/flush"
      }
      logs {
        max_files = 3
      }
      resources {
        memory     = 128
        memory_max = 256
      }
    }
    task "prepare" {
      driver = "exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/bin/true"
      }
      resources {
        cores = 1
      }
    }
  }
  group "cache" {
    network {
      mode = "bridge"
      port "db" {}
    }
    volume "certificates" {
      type      = "host"
      source    = "certificates"
      read_only = true
    }
    task "redis" {
      driver = "docker"
      config {
        image = "registry.example.com/redis:7"
      }
      volume_mount {
        volume      = "certificates"
        destination = "/etc/ssl"
      }
      service {
        provider = "nomad"
        port     = "db"
        check {
          type     = "tcp"
          interval = "5s"
          timeout  = "1s"
        }
      }
    }
  }
}
