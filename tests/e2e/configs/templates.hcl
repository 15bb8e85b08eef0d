# shows Client/Template/FunctionDenylist = []
# warns client.template.consul_retry
data_dir = "/srv/nomad"

client {
  enabled = true
  template {
    function_denylist    = []
    disable_file_sandbox = true
    wait {
      min = "1s"
      max = "10s"
    }
    consul_retry {
      attempts = 0
    }
  }
}
