# shows Plugin/docker/Config/allow_privileged = true
data_dir = "/srv/nomad"

client {
  enabled = true
}

plugin "docker" {
  config {
    allow_privileged = true
    allow_caps       = ["ALL"]
    extra_labels     = ["job_name", "task*"]

    volumes {
      enabled = true
    }
    gc {
      image_delay = "24h"
      dangling_containers { enabled = false }
    }
    logging {
      type = "journald"
      config {
        labels-regex = "com\\.hashicorp.*"
      }
    }
  }
}
