# A part for others to include: a small cluster with little room and short timers, and a generated workload.
cluster:
  servers: 1..3
  clients:
    - {count: 1..2, datacenter: dc1, meta: {rack: r1}}
    - {count: 1, datacenter: dc1, meta: {rack: r2}}
    - {count: 0..2, datacenter: dc2, meta: {rack: r2}}
  machine: {cpu_mhz: 20000, memory_mb: 1000}
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 15s, num_schedulers: 2}
network: {latency: 200us..5ms}
workload: {jobs: 1..3, steps: 6..20, from: 25s, pause: 1s..16s, drivers: [raw_exec, raw_exec, exec, docker]}
swarm:
  draw:
    hosts.compute: [100us..5ms, 5ms..400ms]
    cluster.config:
      - {}
      - {job_gc_interval: 10s, job_gc_threshold: 30s, eval_gc_threshold: 15s, batch_eval_gc_threshold: 15s,
         deployment_gc_threshold: 15s, node_gc_threshold: 30s}
until: 170s
settle: 5m
