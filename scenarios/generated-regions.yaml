# Two regions run generated workloads with the same job IDs. All requests enter through the first region.
name: generated-regions
about: >
  Every kind of request is forwarded between regions, while leaders crash and the link between the regions is cut. Each
  job must run only in its own region, and each region must keep all job guarantees.
cluster:
  region: eu
  servers: [{count: 1..3, region: eu}, {count: 1..3, region: us}]
  clients: [{count: 2..3, region: eu}, {count: 2..3, region: us}]
  machine: {cpu_mhz: 4000, cores: 4, memory_mb: 1000, disk_mb: 10000}
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 15s, num_schedulers: 2}
network: {latency: 200us..5ms, between_regions: {latency: 40ms..60ms}}
workload: {jobs: 1..2, steps: 8..14, from: 25s, pause: 1s..14s, with: [corrections, regions]}
nemeses:
  - {rate: 1/m, partition: servers in eu + clients in eu | rest, for: 1s..10s, from: 30s}
  - {rate: 1/m, crash: leader in us, for: 100ms..5s, from: 30s}
swarm:
  draw: {cluster.shape: [separate, combined], cluster.tls: [false, true], cluster.acls: [false, true], workload.namespace: [default, shop]}
until: 130s
settle: 5m
require: [an allocation was placed, a job was changed]
