# A sidecar that reads the main task's logs from the shared allocation directory.
# needs: docker
# ends: running
# log shipper: shipped: order 1
job "log-shipper" {
  datacenters = ["dc1"]

  group "shop" {
    task "orders" {
      driver = "docker"

      config {
        image   = "busybox:1.36"
        command = "sh"
        args    = ["-c", "i=0; while true; do i=$((i+1)); echo order $i; sleep 1; done"]
      }

      logs {
        max_files     = 2
        max_file_size = 1
      }
    }

    task "shipper" {
      driver = "docker"

      lifecycle {
        hook    = "poststart"
        sidecar = true
      }

      config {
        image   = "busybox:1.36"
        command = "sh"
        args    = ["-c", "tail -n +1 -F /alloc/logs/orders.stdout.0 2>/dev/null | while read l; do echo shipped: $l; done"]
      }
    }
  }
}
