# Clients crash while they create or remove allocation networks.
name: allocation-networks
about: >
  nomad#6385, #18842, #24236: firewall rules and addresses leaked when an agent or machine went down at the wrong
  moment, and tasks restarted without their network.
cluster:
  servers: 3
  clients: 4
  machine: {networks: true, plugins_fail: 2%}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/bridged.nomad, count: 6}
  - {every: 5s..12s, from: 12s, to: 80s, run: jobs/bridged.nomad, count: 2..9, memory_mb: 32..96}
  - {every: 2s..8s, from: 9s, to: 80s, crash: 1 random client, for: 200ms..5s}
  - {every: 15s..30s, from: 20s, to: 80s, power_loss: 1 random client, for: 1s..10s}
until: 90s
settle: 6m
require: [a task started in a network of its own]
