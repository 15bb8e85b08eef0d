# A server on the host's network, on a port that the scheduler has chosen.
# needs: docker
# ends: running
# get http: on the host's network
job "docker-host-network" {
  group "g" {
    network {
      mode = "host"
      port "http" {}
    }
    task "web" {
      driver = "docker"
      config {
        image        = "busybox:1.36"
        network_mode = "host"
        command      = "sh"
        args = [
          "-c",
          "mkdir -p /tmp/www && echo \"on the host's network\" > /tmp/www/index.html && exec httpd -f -p ${NOMAD_ADDR_http} -h /tmp/www",
        ]
      }
    }
  }
}
