# A batch job with a short image name, which Podman's registries.conf resolves. Its second step fails.
job "report" {
  type = "batch"

  group "report" {
    restart {
      attempts = 0
    }
    reschedule {
      attempts = 0
    }

    task "collect" {
      driver = "podman"

      lifecycle {
        hook = "prestart"
      }

      config {
        image       = "tools"
        entrypoint  = "/bin/sh"
        args        = ["-c", "pwd > data/numbers; tty"]
        working_dir = "/alloc"
        tty         = true
      }
    }

    task "send" {
      driver = "podman"

      config {
        image      = "tools"
        entrypoint = ["/bin/sh", "-c"]
        command    = "cat /alloc/data/numbers; echo no route to $RELAY >&2; exit 3"
        logging = {
          driver = "nomad"
        }
      }

      env {
        RELAY = "mail.shop.test"
      }
    }
  }
}
