# Sets every key explicitly, as configuration management tools do.
# shows Server/RaftProtocol = 3
# warns disable_update_check autopilot.disable_upgrade_migration vault.token vault.task_token_ttl vault.allow_unauthenticated
data_dir = "/srv/nomad"
name = "node1"
region = "global"
disable_update_check = false
leave_on_terminate = true
leave_on_interrupt = false
enable_syslog = false

server {
  enabled          = true
  bootstrap_expect = 1
  start_join = []
  rejoin_after_leave = true
  enabled_schedulers = ["service","batch","system",]
  num_schedulers = 1
  node_gc_threshold = "24h"
  eval_gc_threshold = "1h"
  job_gc_threshold = ""
  encrypt = ""
  raft_protocol = 3
}

autopilot {
    cleanup_dead_servers      = true
    last_contact_threshold    = "200ms"
    max_trailing_logs         = 250
    enable_redundancy_zones   = false
    disable_upgrade_migration = false
}

vault {
    enabled = false
    address = "0.0.0.0"
    allow_unauthenticated = true
    create_from_role = ""
    task_token_ttl = ""
    ca_file = ""
    tls_skip_verify = false
    token = ""
}
