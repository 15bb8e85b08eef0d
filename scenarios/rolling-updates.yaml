# Services are updated, some with canaries, while leaders crash and clients fail, recover or are drained.
name: rolling-updates
about: >
  A deployment spans many evaluations. A new leader continues it, and never replaces more allocations at a time than the
  job allows (nomad#9915, #3840).
cluster:
  servers: 3
  clients: 5
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s, eval_gc_threshold: 20s, job_gc_threshold: 20s, deployment_gc_threshold: 20s, job_gc_interval: 10s}
network: {latency: 200us..5ms}
tasks:
  rolling: {starts_in: 100ms..2s, stops_in: 0s..4s}
  canary: {starts_in: 100ms..2s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/rolling.nomad}
  - {at: 9s, run: jobs/canary.nomad}
  - {every: 15s..40s, from: 25s, to: 150s, run: jobs/rolling.nomad, memory_mb: 100..200}
  - {every: 20s..40s, from: 25s, to: 150s, run: jobs/canary.nomad, memory_mb: 100..200}
  - {every: 20s..40s, from: 30s, to: 150s, chance: 60%, crash: leader, for: 500ms..5s}
  - {every: 20s..50s, from: 30s, to: 150s, chance: 60%, drain: 1 random client, deadline: 10s..40s, for: 10s..30s}
  - {every: 20s..60s, from: 30s, to: 150s, chance: 40%, power_loss: 1 random client, for: 1s..15s}
until: 160s
settle: 5m
expect:
  - {job: rolling, running: 6}
  - {job: canary, running: 3}
require: [a leader died]
