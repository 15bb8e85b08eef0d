# The job of `nomad ingress enable`. The servers write the variables that it reads.
variable "host_network" {}
variable "revision" {}

job "ingress" {
  type      = "system"
  namespace = "nomad-ingress"
  priority  = 90
  meta { revision = var.revision }

  group "proxy" {
    network {
      port "http" {
        static       = 80
        host_network = var.host_network
      }
      port "https" {
        static       = 443
        host_network = var.host_network
      }
    }
    update { min_healthy_time = "2s" }
    restart {
      mode     = "delay"
      delay    = "5s"
      attempts = 10
      interval = "1m"
    }

    task "haproxy" {
      driver       = "exec"
      kill_timeout = "10s"
      config {
        command  = "/bin/sh"
        args     = ["/local/proxy.sh"]
        cap_drop = ["all"]
        cap_add  = ["net_bind_service"]
      }
      resources {
        memory  = 256
        secrets = 16
      }
      template {
        destination = "local/proxy.sh"
        data        = file("proxy.sh")
      }
      template {
        destination   = "secrets/bundle"
        data          = file("haproxy.tpl")
        change_mode   = "signal"
        change_signal = "SIGWINCH"
        splay         = "0s"
        wait {
          min = "50ms"
          max = "300ms"
        }
      }
    }

    task "lego" {
      driver = "exec"
      identity { file = true }
      config {
        command  = "/bin/sh"
        args     = ["/local/order.sh"]
        cap_drop = ["all"]
      }
      resources {
        cpu    = 20
        memory = 128
      }
      template {
        destination = "local/order.sh"
        data        = file("order.sh")
      }
      template {
        destination = "secrets/order"
        change_mode = "noop"
        wait {
          min = "500ms"
          max = "1s"
        }
        data = <<-END
          {{ range nomadVarList "orders/" }}{{ if nomadVarExists .Path }}{{ with $order := nomadVar .Path -}}
          {{ if eq (print .alloc) (env "NOMAD_ALLOC_ID") }}{{ with nomadVar "settings" -}}
          {{ $order.Metadata.ModifyIndex }} {{ $order.name }} {{ $order.directory }} {{ .email }} {{ print (nomadVar "account").key | base64Encode }} {{ print .ca | base64Encode }}
          {{ end }}{{ end }}{{ end }}{{ end }}{{ end }}
        END
      }
    }
  }
}
