# shows Datacenter = "Berlin"
data_dir = "/srv/nomad"
Datacenter = "Berlin"

Server {
  Enabled = "True"
}
