# shows Audit/Enabled = true
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

audit {
  enabled = true
}
