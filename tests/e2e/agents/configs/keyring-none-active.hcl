# refused keyring: no block is active
# unlike Nomad, which starts
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

keyring "transit" {
  address    = "http://127.0.0.1:9"
  mount_path = "transit"
  key_name   = "nomad"
}
