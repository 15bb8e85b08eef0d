# shows Datacenter = "Berlin"
# unlike Nomad, which reads such keys and then calls them unexpected
data_dir = "/srv/nomad"
Datacenter = "Berlin"

Server {
  Enabled = true
}
