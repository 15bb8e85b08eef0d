# Each driver, in each kind of network, with references to all that a task's environment is made of.
job "environment" {
  meta {
    level = "job"
    where = "${node.datacenter}"
  }

  dynamic "group" {
    for_each = ["host", "bridge", "none"]
    labels   = [group.value]
    content {
      meta {
        level = "group"
      }
      network {
        mode     = group.value
        hostname = group.value == "bridge" ? "shop-$${NOMAD_ALLOC_INDEX}" : ""
        dns {
          servers = ["${attr.unique.network.ip-address}"]
        }
        dynamic "port" {
          for_each = group.value == "none" ? [] : ["http", "my-admin"]
          labels   = [port.value]
          content {
            to = port.value == "http" ? 8080 : 0
          }
        }
      }

      dynamic "task" {
        for_each = ["exec", "raw_exec"]
        labels   = [task.value]
        content {
          driver = task.value
          config {
            command = "/usr/bin/app"
            args    = ["${SITE}", "${NOMAD_META_level}", "${API}"]
          }
          identity {
            env = true
          }
          env {
            API    = "${NOMAD_UNIX_ADDR}"
            SECRET = "Bearer ${NOMAD_TOKEN}"
            SITE   = "replaced by the template"
          }
          template {
            destination = "local/env"
            data        = "SITE=shop.example"
            env         = true
          }
          resources {
            cpu    = 50
            memory = 32
          }
        }
      }

      task "docker" {
        driver = "docker"
        user   = "1000"
        config {
          image       = "shop/app:1"
          args        = ["serve", "${NOMAD_TASK_DIR}"]
          ports       = group.value == "none" ? [] : ["http"]
          extra_hosts = ["db:${DB}"]
        }
        meta {
          level = "task"
        }
        template {
          destination = "local/env"
          data        = "DB=10.0.0.5"
          env         = true
        }
        resources {
          cpu    = 50
          memory = 32
        }
      }
    }
  }

  # In a network of the engine's own, a container is listed with its own address.
  group "lan" {
    network {
      port "http" {
        to = 80
      }
    }
    task "docker" {
      driver = "docker"
      config {
        image        = "shop/app:1"
        network_mode = "lan"
      }
      template {
        destination = "local/env"
        data        = "SITE=shop.example"
        env         = true
      }
      service {
        name     = "lan"
        provider = "nomad"
        port     = "http"
        tags     = ["host=${SITE}"]
      }
      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
