# refused unexpected keys bootstrap_expct: did you mean "bootstrap_expect"?
data_dir = "/srv/nomad"

server {
  enabled         = true
  bootstrap_expct = 3
}
