# A web application as teams publish them: variables, a namespace, Consul, Vault, templates and lifecycle tasks.
variable "image" {
  type = string
}

variable "replicas" {
  type    = number
  default = 2
}

job "storefront" {
  region      = "europe"
  datacenters = ["ams-*", "fra-1"]
  namespace   = "shop"
  node_pool   = "public"

  group "web" {
    count = var.replicas

    network {
      mode = "bridge"
      port "http" {
        static       = 443
        to           = 8443
        host_network = "outside"
      }
    }

    service {
      name = "storefront"
      port = "http"
      check {
        type     = "http"
        path     = "/ready"
        interval = "5s"
        timeout  = "1s"
      }
    }

    task "migrate" {
      driver = "exec"
      user   = "root"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/usr/bin/migrate"
      }
    }

    task "server" {
      driver = "docker"
      config {
        image      = var.image
        ports      = ["http"]
        privileged = true
        cap_add    = ["net_admin"]
        volumes    = ["/etc/ssl/certs:/etc/ssl/certs:ro"]
      }

      vault {}

      secret "mail" {
        provider = "nomad"
        path     = "shared/mail"
      }

      env {
        MAIL_KEY = "${secret.mail.api_key}"
      }

      artifact {
        source      = "https://files.example.com/theme.tgz"
        destination = "local/theme"
      }

      template {
        source      = "local/theme/index.tpl"
        destination = "local/index.html"
      }

      template {
        data                 = file("storefront.env.tpl")
        destination          = "secrets/app.env"
        env                  = true
        error_on_missing_key = true
      }

      resources {
        cpu    = 9000
        memory = 150000
      }
    }

    task "goodbye" {
      driver = "raw_exec"
      lifecycle {
        hook = "poststop"
      }
      config {
        command = "/usr/bin/notify"
      }
    }
  }
}
