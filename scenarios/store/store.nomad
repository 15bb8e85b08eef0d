variable "image" {
  type = string
}

variable "memory" {
  default = 256
}

job "store" {
  namespace = "shop"

  meta {
    run = uuidv4()
  }

  constraint {
    attribute = "${node.unique.name}"
    value     = "storage.example.com"
  }

  constraint {
    attribute = "${attr.unique.network.ip-address}"
    value     = "10.0.0.2"
  }

  constraint {
    attribute = "${attr.driver.docker.version}"
    version   = ">= 25"
  }

  group "store" {
    task "app" {
      driver = "docker"

      config {
        image = var.image
      }

      resources {
        cores  = 200
        memory = var.memory
      }

      vault {}

      template {
        destination = "local/settings"
        data = join(" ", [
          "{{ with nomadVar \"nomad/jobs/store\" }}{{ .greeting }}{{ end }}",
          "{{ key \"store/color\" }}",
          "{{ with secret \"legacy/store\" }}{{ .Data.password }}{{ end }}",
          "{{ with secret \"secret/store\" }}{{ .Data.data.password }}{{ end }}",
          "{{ with secret \"secret/data/store\" }}{{ .Data.data.password }}{{ end }}",
          trimspace(file("conf/server.conf")),
          join(",", fileset("conf", "*.conf")),
        ])
      }
    }
  }
}
