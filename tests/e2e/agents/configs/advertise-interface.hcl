# shows AdvertiseAddrs/RPC = "100.64.0.5:4647"
# shows AdvertiseAddrs/Serf = "100.64.0.5:5648"
data_dir = "/srv/nomad"

advertise {
  http = "{{ GetInterfaceIP \"wg0\" }}"
  rpc  = "{{ GetInterfaceIP `wg0` }}"
  serf = "{{ GetInterfaceIP \"wg.*\" }}:5648"
}

server {
  enabled          = true
  bootstrap_expect = 1
}
