# shows Client/Template/FunctionDenylist = []
# shows Client/Template/ConsulRetry/Attempts = 0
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
