# Clients crash during the many setup steps of a task.
name: task-steps
about: >
  The task needs slow or failing artifacts, templates, a migration, and a static port that the previous version still
  holds (nomad#9506, #10446). Despite crashes, it starts once, and only after all of these are ready.
cluster: {servers: 3, clients: 4}
tasks:
  shop/migrate: {runs: 200ms..2s, fetches_in: 0s..3s, fails_to_fetch: 20%}
  shop/clean-up: {runs: 100ms..1s}
  shop/app: {fetches_in: 0s..4s, fails_to_fetch: 20%, writes_in: 0s..300ms, starts_in: 0s..1s, stops_in: 10ms..3s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 6s, run: jobs/shop.nomad, count: 3}
  - {every: 4s..9s, from: 10s, to: 50s, run: jobs/shop.nomad, count: 1..4}
  - {every: 2s..6s, from: 7s, to: 50s, crash: 1 random client, for: 200ms..4s}
  - {every: 8s..20s, from: 12s, to: 50s, chance: 50%, power_loss: 1 random client, for: 1s..5s}
  - {at: 52s, stop: shop}
until: 60s
settle: 4m
