# Tasks of each driver with secrets from a variable, from Vault and from a program.
job "keeper" {
  secret "shared" {
    provider = "nomad"
    path     = "nomad/jobs/keeper"
  }

  secret "own" {
    provider = "sim"
    path     = "blue"
    env {
      TOKEN = "${secret.shared.password}"
    }
  }

  group "app" {
    count = 2

    network {
      port "http" {}
    }

    restart {
      attempts = 10
      delay    = "1s"
      mode     = "delay"
    }

    reschedule {
      delay          = "5s"
      delay_function = "constant"
      unlimited      = true
    }

    task "web" {
      driver = "raw_exec"
      config {
        command = "/bin/web"
        args    = ["-password", "${secret.own.password}"]
      }
      env {
        SHARED = "${secret.shared.password}"
        OWN    = "${secret.own.password}"
      }
      template {
        data        = "{{ env \"OWN\" }}"
        destination = "secrets/own"
      }
      service {
        name     = "keeper"
        provider = "nomad"
        port     = "http"
        tags     = ["colour=${secret.own.label}"]
      }
    }

    task "db" {
      driver = "docker"
      config {
        image = "db:1"
      }
      vault {}
      secret "db" {
        provider = "vault"
        path     = "kv/db"
        config {
          engine = "kv_v2"
        }
      }
      env {
        PASSWORD = "${secret.db.password}"
        TOKEN    = "${secret.own.token}"
      }
    }

    task "indexer" {
      driver = "java"
      config {
        jar_path = "local/indexer.jar"
        args     = ["${secret.own.label}"]
      }
      env {
        OWN = "${secret.own.password}"
      }
    }

    task "machine" {
      driver = "qemu"
      config {
        image_path = "local/${secret.own.label}.img"
      }
      env {
        OWN = "${secret.own.password}"
      }
    }

    task "worker" {
      driver = "exec"
      config {
        command = "/bin/worker"
      }
      env {
        OWN = "${secret.own.password}"
      }
    }
  }
}
