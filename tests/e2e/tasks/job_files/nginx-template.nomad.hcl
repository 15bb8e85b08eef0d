# Two web servers whose configuration is a template, mounted over the image's own.
# needs: docker
# ends: running 2
# file nginx/local/default.conf: listen 8080;\n  server_name nginx-template.web;
# get http: hello from nginx-template
job "nginx-template" {
  datacenters = ["dc1"]
  type        = "service"

  group "web" {
    count = 2

    network {
      port "http" {
        to = 8080
      }
    }

    task "nginx" {
      driver = "docker"

      config {
        image = "nginx:1.27"
        ports = ["http"]
        volumes = [
          "local/default.conf:/etc/nginx/conf.d/default.conf",
          "local/index.html:/usr/share/nginx/html/index.html",
        ]
      }

      template {
        data = <<EOF
server {
  listen {{ env "NOMAD_PORT_http" }};
  server_name {{ env "NOMAD_JOB_NAME" }}.{{ env "NOMAD_GROUP_NAME" }};
}
EOF

        destination   = "local/default.conf"
        change_mode   = "signal"
        change_signal = "SIGHUP"
      }

      template {
        data        = "hello from {{ env \"NOMAD_JOB_ID\" }}\n"
        destination = "local/index.html"
      }

      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
