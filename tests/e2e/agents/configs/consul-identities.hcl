# shows Consul/Address = "10.7.0.2:8500"
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
}

consul {
  address      = "{{ GetPrivateIP }}:8500"
  grpc_address = "127.0.0.1:8502"

  service_identity {
    aud = ["consul.io"]
    ttl = "1h"
  }
  task_identity {
    aud = ["consul.io"]
  }
}
