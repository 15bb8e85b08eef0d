# warns plugin_dir plugin plugin
data_dir = "/srv/nomad"
plugin_dir = "/srv/nomad/plugins"

client {
  enabled = true
}

plugin "nomad-driver-podman" {
  config {
    socket {
      name = "a"
    }
    socket {
      name = "b"
    }
  }
}

plugin "nomad-device-nvidia" {}
