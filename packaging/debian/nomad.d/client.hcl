client {
  enabled = true

  # servers = ["10.0.0.11", "10.0.0.12", "10.0.0.13"]
}

# By default, raw_exec tasks run as root, without any isolation.
plugin "raw_exec" {
  config { enabled = false }
}
