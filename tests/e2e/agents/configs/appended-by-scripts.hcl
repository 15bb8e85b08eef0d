# shows Datacenter = "berlin"
# shows Client/Meta = {"a": "1", "b": "2"}
# shows Client/Servers = ["10.7.0.2", "node1.test"]
# warns datacenter
# unlike Nomad, which takes a key twice in some blocks only
data_dir = "/srv/nomad"
datacenter = "dc1"

client {
  enabled = true
  servers = ["10.7.0.2"]
  servers = ["node1.test"]
  meta { a = "1" }
  meta = { b = "2" }
}

datacenter = "berlin"
