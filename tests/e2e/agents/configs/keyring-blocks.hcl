# Two blocks of one provider, and one that this agent does not support but that is not active.
# shows KEKProviders/2 = {"Provider": "transit", "Name": "new", "Active": true}
# shows KEKProviders/1 = {"Provider": "transit", "Name": "", "Active": false}
# shows Keyring/transit.new/Token = "<redacted>"
# warns keyring.awskms keyring.key_id_prefix keyring.kms_key_id
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

keyring "awskms" {
  active     = false
  kms_key_id = "alias/nomad"
}

keyring "transit" {
  address    = "http://127.0.0.1:9"
  mount_path = "transit"
  key_name   = "old"
}

keyring "transit" {
  name            = "new"
  active          = true
  address         = "http://127.0.0.1:9"
  token           = "hvs.example"
  mount_path      = "transit/"
  key_name        = "new"
  key_id_prefix   = "a-"
  disable_renewal = "true"
  tls_skip_verify = "false"
}
