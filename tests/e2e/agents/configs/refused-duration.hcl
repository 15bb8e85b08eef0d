# refused refused-duration.hcl:7:22: Incorrect attribute value type
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
  heartbeat_grace  = 30
}
