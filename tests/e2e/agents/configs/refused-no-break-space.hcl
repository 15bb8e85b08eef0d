# refused U+00A0
data_dir = "/srv/nomad"
datacenter = "dc1"

server {
  enabled          = true
  bootstrap_expect = 1
}
