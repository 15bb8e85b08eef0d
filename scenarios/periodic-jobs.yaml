# A periodic job is launched every seven seconds while leaders change.
name: periodic-jobs
about: >
  Each new leader launches due jobs exactly once. It garbage collects old launches, but never a running one
  (nomad#4940).
cluster:
  servers: 3
  clients: 3
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s, eval_gc_threshold: 5s, batch_eval_gc_threshold: 5s, job_gc_threshold: 5s, deployment_gc_threshold: 5s, job_gc_interval: 5s}
network: {latency: 200us..5ms}
clocks: {offset: 500ms}
tasks:
  hourly*: {runs: 1s..12s}
  w*: {stops_in: 0s..10s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/hourly.nomad}
  - {at: 9s, run: jobs/fleet.nomad, count: 4}
  - {every: 10s..20s, from: 15s, to: 90s, run: jobs/fleet.nomad, id: "w*", count: 1..2}
  - {every: 10s..20s, from: 25s, to: 90s, stop: w3}
  - {every: 10s..20s, from: 35s, to: 90s, stop: w4}
  - {every: 10s..20s, from: 45s, to: 90s, stop: w5}
  - {every: 15s..30s, from: 20s, to: 90s, chance: 60%, crash: leader, for: 500ms..5s}
  - {every: 15s..30s, from: 20s, to: 90s, chance: 60%, partition: "1 random client | rest", for: 2s..20s}
  - {every: 15s..30s, from: 20s, to: 90s, chance: 50%, operator: system gc, may_fail: true}
until: 100s
settle: 4m
expect:
  - {job: fleet, running: 4}
require: [a leader died]
