# The runs of a periodic job succeed, fail, time out and are cancelled while leaders change.
name: run-results
about: >
  Each run gets the result that its processes had. A client reports a task that it killed as complete, but that is no
  success. Garbage collection keeps the results, and the last success and failure.
cluster:
  servers: 3
  clients: 3
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s, job_gc_threshold: 5s, job_gc_interval: 5s}
tasks:
  nightly*: {runs: 1s..10s, fails: 30%}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/nightly.nomad}
  - {every: 20s..40s, from: 20s, to: 140s, chance: 60%, crash: leader, for: 500ms..5s}
  - {every: 20s..40s, from: 20s, to: 140s, chance: 50%, partition: "1 random client | rest", for: 2s..15s}
  - {at: 30s..120s, drain: 1 random client, deadline: 1s}
until: 150s
settle: 4m
require: [a leader died]
