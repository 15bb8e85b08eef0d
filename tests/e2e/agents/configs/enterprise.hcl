# warns server.license_path server.redundancy_zone reporting sentinel
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
  license_path     = "/etc/nomad.d/license.hclic"
  redundancy_zone  = "a"
}

audit {
  enabled = false
  sink "file" {
    type   = "file"
    format = "json"
    path   = "/var/log/audit.log"
  }
}

reporting {
  license { enabled = false }
}

sentinel {
  import "custom" { path = "/usr/bin/true" }
}
