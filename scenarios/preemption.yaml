# A system job preempts allocations on full machines while leaders crash and clients fail and recover.
name: preemption
about: >
  The higher-priority job is placed on every machine. Evicted allocations are placed elsewhere, or when capacity is free
  again.
cluster:
  servers: 3
  clients: 5
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s}
network: {latency: 200us..5ms}
tasks:
  guard: {starts_in: 100ms..1s}
  crowd: {starts_in: 100ms..1s, stops_in: 0s..3s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/crowd.nomad}
  - {every: 40s, from: 20s, to: 120s, run: jobs/guard.nomad}
  - {every: 40s, from: 40s, to: 120s, stop: guard}
  - {every: 15s..40s, from: 20s, to: 120s, chance: 60%, crash: leader, for: 500ms..5s}
  - {every: 20s..60s, from: 20s, to: 120s, chance: 40%, power_loss: 1 random client, for: 1s..15s}
until: 130s
settle: 3m
expect:
  - {job: crowd, running: 8}
