# warns client.server_join.retry_join
data_dir = "/srv/nomad"

client {
  enabled = true
  server_join {
    retry_join = ["provider=vsphere tag_name=nomad", "10.7.0.2"]
  }
}
