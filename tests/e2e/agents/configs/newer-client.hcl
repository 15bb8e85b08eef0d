# shows Client/Reserved/Cores = "0"
# shows Client/Users/DynamicUserMax = 89999
# warns client.fingerprint
data_dir = "/srv/nomad"

client {
  enabled = true
  bridge_network_subnet_ipv6 = "fd00:a110:c8::/80"
  reserved { cores = "0" }
  users {
    dynamic_user_min = 80000
    dynamic_user_max = 89999
  }
  fingerprint "env_aws" { retry_attempts = 2 }
  drain_on_shutdown { deadline = "5m" }
}
