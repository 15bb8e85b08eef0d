# shows Consul/Address = "127.0.0.1:8500"
# warns consul
data_dir = "/srv/nomad"

client {
  enabled = true
}

consul {
  address = "127.0.0.1:8500"
}

consul {
  name    = "other"
  address = "127.0.0.1:9500"
}
