# refused keyring-without-key.hcl:10:1: keyring.transit: key_name is required
# unlike Nomad, which fails at the first use
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

keyring "transit" {
  active     = true
  address    = "http://127.0.0.1:9"
  mount_path = "transit"
}
