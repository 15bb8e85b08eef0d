# The older form: ports in the task's resources, mapped by the driver.
# needs: docker
# ends: running
# env web: NOMAD_PORT_http=8080
# get http: the old way
job "legacy-port-map" {
  datacenters = ["dc1"]
  group "g" {
    task "web" {
      driver = "docker"
      config {
        image   = "busybox:1.36"
        command = "sh"
        args    = ["-c", "mkdir -p /www; echo the old way > /www/index.html; exec httpd -f -p 8080 -h /www"]
        port_map {
          http = 8080
        }
      }
      resources {
        cpu    = 100
        memory = 64
        network {
          mbits = 10
          port "http" {}
        }
      }
    }
  }
}
