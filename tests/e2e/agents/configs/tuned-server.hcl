# shows Server/JobMaxCount = 0
# warns server.raft_logstore server.search rpc
data_dir = "/srv/nomad"

server {
  enabled          = true
  bootstrap_expect = 1
  job_max_count    = 0
  raft_multiplier  = 2

  raft_logstore {
    backend = "wal"
    wal { segment_size_mb = 64 }
  }
  search {
    fuzzy_enabled = true
    limit_query   = 200
  }
  default_scheduler_config {
    scheduler_algorithm = "spread"
    preemption_config { batch_scheduler_enabled = true }
  }
}

rpc {
  keep_alive_interval = "10s"
}

limits {
  http_max_conns_per_client = 0
}
