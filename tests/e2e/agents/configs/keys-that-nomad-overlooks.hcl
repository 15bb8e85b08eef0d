# shows Consul/Tags = ["alone"]
# warns plugin.allow_privileged consul.enabled vault.tls_ca_file client.host_volume.readonly
data_dir = "/srv/nomad"

client {
  enabled = true
  host_volume "logs" {
    path     = "/var/log"
    readonly = true
  }
}

consul {
  tags    = "alone"
  enabled = true
}

vault {
  tls_ca_file = "/etc/ca.pem"
}

plugin "docker" {
  allow_privileged = true
}
