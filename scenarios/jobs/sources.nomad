# Templates that read from everywhere: Consul, Vault, Nomad's variables and services, an artifact, other templates.
job "sources" {
  group "backend" {
    count = 2

    network {
      port "http" {}
    }

    service {
      name = "backend"
      port = "http"
      tags = ["v1", "${NOMAD_ALLOC_INDEX}"]
      meta {
        team = "shop"
      }
      weights {
        passing = 3
        warning = 1
      }
      tagged_addresses {
        lan = "10.9.9.9"
      }

      check {
        type     = "http"
        path     = "/health"
        interval = "2s"
        timeout  = "1s"
        header {
          X-Probe = ["yes"]
        }
        check_restart {
          limit = 3
          grace = "5s"
        }
      }

      check {
        type     = "script"
        task     = "backend"
        command  = "/usr/bin/probe"
        args     = ["--quick"]
        interval = "5s"
        timeout  = "1s"
      }
    }

    task "backend" {
      driver         = "docker"
      shutdown_delay = "1s"
      config {
        image = "shop/backend:1"
        ports = ["http"]
      }

      service {
        name     = "backend-${NOMAD_DC}"
        port     = "http"
        provider = "consul"
        check {
          type     = "tcp"
          interval = "5s"
          timeout  = "1s"
        }
      }
    }
  }

  group "reader" {
    network {
      port "admin" {}
    }

    service {
      name     = "reader"
      port     = "admin"
      provider = "nomad"
      tags     = ["admin"]
    }

    task "reader" {
      driver = "exec"
      config {
        command = "/usr/bin/reader"
      }

      vault {
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }

      identity {
        name          = "other"
        aud           = ["other.test"]
        file          = true
        env           = true
        ttl           = "1m"
        change_mode   = "signal"
        change_signal = "SIGUSR1"
      }

      artifact {
        source = "https://downloads.test/page.tpl"
        headers {
          X-Job = "${NOMAD_JOB_NAME}"
        }
      }

      template {
        source      = "local/page.tpl"
        destination = "local/page"
        change_mode = "noop"
      }

      template {
        destination = "local/consul"
        change_mode = "noop"
        wait {
          min = "1s"
          max = "4s"
        }
        data = <<-EOT
          colour={{ key "shop/colour" }} size={{ keyOrDefault "shop/size" "9" }} {{ keyExists "shop/none" }}
          {{ range ls "shop" }}{{ .Key }} {{ end }}{{ range safeTree "shop" }}{{ .Path }} {{ end }}
          backends={{ len (service "v1.backend@dc1") }} of {{ len (service "backend" "any") }}
          {{ range services }}{{ .Name }} {{ end }}{{ range nodes }}{{ .Node }} {{ end }}{{ datacenters }}
          {{ with node }}{{ .Node.Node }}{{ range .Services }} {{ .Service }}{{ end }}{{ end }}
        EOT
      }

      template {
        destination = "local/vault"
        change_mode = "noop"
        data        = <<-EOT
          kv={{ with secret "kv/db" }}{{ .Data.data.password }}{{ end }} {{ secrets "secret/" }}
          {{ with secret "database/creds/shop" }}{{ .LeaseDuration }}{{ end }}
          {{ with secret "transit/encrypt/shop" "plaintext=aGk=" }}{{ .Data.password }}{{ end }}
          {{ with pkiCert "pki/issue/shop" "common_name=shop.test" }}{{ .CA }}{{ end }}
        EOT
      }

      template {
        destination = "local/nomad"
        change_mode = "noop"
        data        = <<-EOT
          {{ range nomadServices }}{{ .Name }} {{ end }}{{ range nomadService 1 (env "NOMAD_ALLOC_ID") "admin.reader" }}{{ .Port }}{{ end }}
          {{ range nomadVarList "nomad/jobs" }}{{ .Path }} {{ end }}exists={{ nomadVarExists "nomad/jobs/sources" }}
          {{ range nomadVarListSafe "nomad/jobs" }}{{ .Namespace }} {{ end }}{{ file "local/page.tpl" }}
        EOT
      }

      template {
        destination = "secrets/env"
        env         = true
        splay       = "1s"
        data        = "{{ with nomadVar \"nomad/jobs/sources\" }}{{ range .Tuples }}{{ .K }}=\"{{ .V }}\"\n{{ end }}{{ end }}"
      }
    }
  }
}
