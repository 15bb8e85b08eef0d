# warns plugin
# shows Plugin/nomad-driver-podman/Config/socket/1/name = "b"
data_dir = "/srv/nomad"
plugin_dir = "/srv/nomad/plugins"

client {
  enabled = true
}

plugin "nomad-driver-podman" {
  config {
    socket {
      name        = "a"
      socket_path = "unix:///srv/a/podman.sock"
    }
    socket {
      name        = "b"
      socket_path = "unix:///srv/b/podman.sock"
    }
  }
}

plugin "nomad-device-nvidia" {}
