# shows AdvertiseAddrs/RPC = "10.7.0.2:4647"
data_dir = "/srv/nomad"
bind_addr = "{{ GetPrivateInterfaces | include \"network\" \"10.0.0.0/8\" | attr \"address\" }}"

server {
  enabled          = true
  bootstrap_expect = 1
}
