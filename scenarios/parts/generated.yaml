# Included by other scenarios: a small cluster with little capacity and a generated workload.
include: shapes.yaml
cluster:
  servers: 1..3
  clients:
    - count: 1..2
      datacenter: dc1
      meta: {rack: r1, tier: "2", release: 1.2.3, features: "ssd,gpu"}
      config: {client: {max_dynamic_port: 20004, host_volume: {data: {path: /srv/data}}}}
    - count: 1
      datacenter: dc1
      class: big
      meta: {rack: r2, tier: "10", release: 2.0.0-beta.2}
      config:
        client:
          reserved: {cores: "0", memory: 100, disk: 1000, reserved_ports: "8081,20000-20001"}
          host_network: {private: {cidr: 10.0.0.0/8, reserved_ports: "20002"}}
          host_volume: {data: {path: /srv/data, read_only: true}}
    - {count: 0..2, datacenter: dc2, meta: {rack: r2, release: 1.10.0, features: ssd}}
  machine: {cpu_mhz: 4000, cores: 4, memory_mb: 1000, disk_mb: 10000, files: {/var/lib/nomad/common_plugins/secrets/sim: 1.0.0}}
  config: {num_schedulers: 2}
network: {latency: 200us..5ms}
workload: {jobs: 1..3, steps: 6..20, from: 25s, pause: 1s..16s, drivers: [raw_exec, raw_exec, exec, docker], with: [corrections, readers, chores]}
swarm:
  draw:
    hosts.compute: [100us..5ms, 5ms..400ms]
    cluster.config:
      - {}
      - {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 15s}
      - {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 15s,
         job_gc_interval: 10s, job_gc_threshold: 30s, eval_gc_threshold: 15s, batch_eval_gc_threshold: 15s,
         deployment_gc_threshold: 15s, node_gc_threshold: 30s}
until: 170s
settle: 5m
