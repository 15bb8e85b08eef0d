# New versions of a service are submitted before the previous deployment finishes.
name: hasty-updates
about: >
  Allocations that are not yet healthy are replaced first (nomad#3230). With six allocations and max_parallel = 2, four
  are always available.
cluster:
  servers: 3
  clients: 4
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s}
network: {latency: 200us..5ms}
tasks:
  patient: {starts_in: 100ms..2s, stops_in: 0s..2s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/patient.nomad}
  - {every: 20s..60s, from: 40s, to: 240s, run: jobs/patient.nomad, memory_mb: 100..200}
  - {every: 40s..80s, from: 40s, to: 240s, chance: 50%, crash: leader, for: 500ms..5s}
until: 250s
settle: 5m
expect:
  - {job: patient, running: 6}
