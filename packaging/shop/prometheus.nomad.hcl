variable "ca" { description = "The output of `nomad cluster ca show`." }
variable "agents" { default = ["10.0.0.11:4646", "10.0.0.12:4646", "10.0.0.13:4646"] }

job "prometheus" {
  group "prometheus" {
    network {
      port "http" { static = 9090 }
    }
    volume "metrics" {
      type   = "host"
      source = "metrics"
    }
    task "prometheus" {
      driver = "exec"
      config {
        command = "/usr/bin/prometheus"
        args = [
          "--config.file=/local/prometheus.yml",
          "--storage.tsdb.path=/metrics",
          "--web.listen-address=127.0.0.1:9090", # it has no login
        ]
      }
      volume_mount {
        volume      = "metrics"
        destination = "/metrics"
      }
      template {
        destination = "local/ca.pem"
        data        = var.ca
      }
      template {
        destination = "local/alerts.yml"
        data        = file("../monitoring/alerts.yml")
        # The braces in the rules are for Prometheus.
        left_delimiter  = "[[["
        right_delimiter = "]]]"
      }
      template {
        destination = "local/prometheus.yml"
        data        = <<-END
          global: {scrape_interval: 15s, evaluation_interval: 15s}
          rule_files: [alerts.yml]
          scrape_configs:
            - job_name: nomad
              scheme: https
              tls_config: {server_name: localhost, ca_file: ca.pem}
              metrics_path: /v1/metrics
              params: {format: [prometheus]}
              static_configs:
                - targets: ${jsonencode(var.agents)}
        END
      }
      resources { memory = 512 }
    }
  }
}
