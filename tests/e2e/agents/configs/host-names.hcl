# shows AdvertiseAddrs/RPC = "10.7.0.2:4647"
# warns advertise.http
data_dir = "/srv/nomad"

advertise {
  http = "behind-a-proxy.test:443"
  rpc  = "node1.test"
  serf = "node1.test:4648"
}

server {
  enabled          = true
  bootstrap_expect = 1
}
