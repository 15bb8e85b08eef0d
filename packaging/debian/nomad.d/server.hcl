server {
  enabled          = true
  bootstrap_expect = 1 # the initial number of servers; use 3 or 5 to survive a server failure

  # server_join { retry_join = ["10.0.0.11", "10.0.0.12", "10.0.0.13"] }
}
