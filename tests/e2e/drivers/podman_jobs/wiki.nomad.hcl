# A rootless container that keeps the ID of its user, and so owns the files in that user's home.
job "wiki" {
  constraint {
    attribute = "${attr.driver.podman.shop.rootless}"
    value     = "true"
  }

  group "wiki" {
    network {
      port "http" { to = 8080 }
    }

    service {
      name     = "wiki"
      port     = "http"
      provider = "nomad"
    }

    task "wiki" {
      driver = "podman"

      config {
        socket  = "shop"
        image   = "docker.io/library/busybox:1"
        userns  = "keep-id"
        ports   = ["http"]
        volumes = ["/home/shop/pages:/pages:rw,Z"]
        init    = true
        args    = ["sh", "-c", "cat /secrets/title | tee /pages/index.html; exec httpd -f -p 8080 -h /pages"]
      }

      template {
        data        = "Main page\n"
        destination = "secrets/title"
      }
    }
  }
}
