# refused This agent does not support audit logging
# unlike Nomad, whose community edition ignores the block
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

audit {
  enabled = true
}
