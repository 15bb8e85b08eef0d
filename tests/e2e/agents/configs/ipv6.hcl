# shows AdvertiseAddrs/Serf = "[fd07::2]:4648"
data_dir = "/srv/nomad"
bind_addr = "::"

advertise {
  http = "fd07::2"
  rpc  = "[fd07::2]:4647"
  serf = "{{ GetDefaultInterfaces | include `type` `IPv6` | exclude `flags` `link-local unicast` | attr `address` }}"
}

server {
  enabled          = true
  bootstrap_expect = 1
}
