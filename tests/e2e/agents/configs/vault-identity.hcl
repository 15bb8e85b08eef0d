data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

vault {
  enabled = "true"
  address = "http://127.0.0.1:8200"

  default_identity {
    aud = ["vault.io"]
    ttl = "1h"
    extra_claims {
      job = "${job.id}"
    }
  }
}
