# refused cannot keep its root keys in a key management service
# unlike Nomad, which uses the service
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

keyring "aead" {
  active = false
}

keyring "awskms" {
  active     = true
  kms_key_id = "alias/nomad"
}
