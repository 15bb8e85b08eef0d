# shows Client/Options/docker.privileged.enabled = "true"
# warns client.stats
# unlike Nomad, which takes a key twice in some blocks only
data_dir = "/srv/nomad"

client {
  enabled = true
  options {
    "driver.raw_exec.enable"    = 1
    docker.privileged.enabled   = "true"
  }
  options = {
    "docker.volumes.enabled" = true,
  }
  stats {
    collection_interval = "5s"
  }
}
