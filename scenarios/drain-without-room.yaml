# Clients are drained while another job leaves no capacity for their allocations.
name: drain-without-room
about: >
  Services keep running on the draining node until a replacement can be placed or the drain deadline passes
  (nomad#2584).
cluster:
  servers: 3
  clients: 3
  machine: {cpu_mhz: 2000, cores: 2, memory_mb: 1000}
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s}
network: {latency: 200us..5ms}
tasks:
  full: {starts_in: 100ms..2s, stops_in: 0s..4s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/half.nomad}
  - {at: 30s, run: jobs/full.nomad, count: 3}
  - {at: 70s, drain: client-1, deadline: 10m, for: 60s}
  - {every: 15s..30s, from: 71s, to: 125s, crash: leader, for: 500ms..4s}
  - {at: 160s, drain: client-2, deadline: 20s, for: 40s}
until: 220s
settle: 5m
expect:
  - {always: job full running >= 3, from: 60s, to: 158s}
  - {always: job full running <= 2, from: 190s, to: 199s}
  - {job: full, running: 3}
require: [a leader died]
