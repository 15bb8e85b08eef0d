# New versions of a service come before the last one is through.
name: hasty-updates
about: >
  What is not healthy yet goes first (nomad#3230): of six allocations that may change two at a time, four serve whatever comes
  next.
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
