# shows BindAddr = "10.7.0.2"
data_dir = "/srv/nomad"
bind_addr = "{{GetPrivateIP}}"

server {
  enabled          = true
  bootstrap_expect = 1
}
