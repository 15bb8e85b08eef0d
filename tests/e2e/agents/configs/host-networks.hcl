# shows Client/NetworkInterface = "eth0"
# shows Client/HostNetwork/vpn/Interface = "wg0"
data_dir = "/srv/nomad"

client {
  enabled = true

  network_interface = "{{ GetDefaultInterfaces | attr \"name\" }}"

  host_network "vpn" {
    interface      = "{{ GetAllInterfaces | include \"rfc\" \"6598\" | attr \"name\" }}"
    reserved_ports = "22"
  }
  host_network "loopback" {
    cidr = "127.0.0.1/32"
  }
}
