# A service that speaks Connect itself, beside a task that gets certificates and peers from templates.
job "ledger" {
  group "ledger" {
    network {
      mode = "bridge"

      port "tls" {}
    }

    service {
      name = "ledger"
      port = "tls"
      task = "server"

      connect {
        native = true
      }
    }

    task "server" {
      driver = "raw_exec"

      config {
        command = "consul"
        args = [
          "connect", "proxy", "-service", "ledger",
          "-listen", ":${NOMAD_PORT_tls}", "-service-addr", "127.0.0.1:7000",
        ]
      }

      resources {
        cpu    = 50
        memory = 256
      }
    }

    task "books" {
      driver = "raw_exec"

      consul {}

      config {
        command = "busybox"
        args    = ["httpd", "-f", "-p", "127.0.0.1:7000", "-h", "local"]
      }

      service {
        name = "ledger-books"

        check {
          name     = "has-peers"
          type     = "script"
          command  = "/bin/sh"
          args     = ["-c", "test -f local/index.html"]
          interval = "2s"
          timeout  = "5s"
        }
      }

      template {
        data        = "{{ range connect \"shop-api|any\" }}{{ .Name }} {{ .Address }}:{{ .Port }}{{ end }}"
        destination = "local/index.html"
        change_mode = "noop"

        wait {
          min = "100ms"
          max = "1s"
        }
      }

      template {
        data        = "{{ with caLeaf \"auditor\" }}{{ .CertPEM }}{{ .PrivateKeyPEM }}{{ end }}"
        destination = "local/auditor.pem"
        change_mode = "noop"
      }

      template {
        data        = "{{ range caRoots }}{{ .RootCertPEM }}{{ end }}"
        destination = "local/ca.pem"
        change_mode = "noop"
      }

      resources {
        cpu    = 50
        memory = 32
      }
    }
  }
}
