# Renders an environment file from metadata and values assigned by the scheduler.
# ends: complete
# log print: LOG_LEVEL=debug
# log print: LISTEN=:\d+
# log print: GREETING=it's "fine" # really
job "env-template" {
  datacenters = ["dc1"]
  type        = "batch"

  meta {
    log_level = "debug"
  }

  group "g" {
    network {
      port "http" {}
    }

    task "print" {
      driver = "raw_exec"

      template {
        destination = "${NOMAD_SECRETS_DIR}/app.env"
        env         = true
        data        = <<EOH
# from the operators' handbook
LOG_LEVEL={{ env "NOMAD_META_log_level" }}
LISTEN=":{{ env "NOMAD_PORT_http" }}"

GREETING="it's \"fine\" # really"
EOH
      }

      config {
        command = "env"
      }
    }
  }
}
