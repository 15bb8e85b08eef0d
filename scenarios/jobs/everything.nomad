# Tasks that call every outside service: a registry, an artifact server, CNI and CSI plugins, Consul and Vault.
job "everything" {
  group "container" {
    network {
      mode = "bridge"
      port "http" {
        to = 8080
      }
    }

    service {
      name = "everything"
      port = "http"
    }

    task "app" {
      driver = "docker"
      config {
        image = "shop/app:2"
      }
      artifact {
        source = "https://downloads.test/themes.tar.gz"
      }
      vault {}
      template {
        data        = "{{ with secret \"secret/db\" }}{{ .Data.password }}{{ end }}"
        destination = "secrets/password"
      }
    }
  }

  group "process" {
    network {
      mode = "bridge"
    }

    volume "ledger" {
      type            = "csi"
      source          = "ledger"
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }

    task "app" {
      driver = "java"
      config {
        jar_path = "local/app.jar"
      }
      artifact {
        source = "https://downloads.test/app.jar"
      }
      identity {
        file = true
      }
      volume_mount {
        volume      = "ledger"
        destination = "/ledger"
      }
    }
  }
}
