# shows Addresses/HTTP = "10.7.0.2 127.0.0.1 172.17.0.1"
data_dir = "/srv/nomad"

addresses {
  http = "{{ GetPrivateIP }} 127.0.0.1 {{ GetInterfaceIP \"docker0\" }}"
}

client {
  enabled = true
}
