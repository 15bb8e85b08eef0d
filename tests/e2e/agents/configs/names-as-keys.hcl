# shows Client/HostVolume/logs/Path = "/var/log"
# shows Client/HostNetwork/vpn/Interface = "wg0"
data_dir = "/srv/nomad"

client {
  enabled = true
  host_volume {
    "logs" = { path = "/var/log" }
  }
  host_network {
    vpn { interface = "wg0" }
  }
}
