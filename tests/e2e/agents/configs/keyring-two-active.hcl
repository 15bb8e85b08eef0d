# refused keyring: only one block can be active
# unlike Nomad, which refuses it only at the start
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

keyring "transit" {
  active     = true
  address    = "http://127.0.0.1:9"
  mount_path = "transit"
  key_name   = "nomad"
}

keyring "aead" {
  active = true
}
