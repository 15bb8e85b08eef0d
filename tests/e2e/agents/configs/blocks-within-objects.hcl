# shows Client/HostVolume/logs/Path = "/var/log"
# shows Client/HostVolume/data/Path = "/srv"
# shows Plugin/raw_exec/Config/enabled = true
data_dir = "/srv/nomad"

client = {
  enabled = true
  host_volume "logs" { path = "/var/log" }
  host_volume "data" {
    path = "/srv"
  }
}

"plugin" = {
  "raw_exec" = {
    config {
      enabled = true
    }
  }
}
