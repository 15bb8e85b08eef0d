# A changed key restarts a service and a system job in turns, beside a drain, an update and crashing agents.
name: rolling-restarts
about: >
  Restarts for a template, migrations and updates share one budget, so two of three instances always serve.
cluster:
  servers: 3
  clients: 3
  consul: true
  config: {min_heartbeat_ttl: 4s, heartbeat_grace: 8s, failover_heartbeat_ttl: 20s}
network: {latency: 200us..5ms}
consul_keys: {shop/colour: red, shop/fault: none}
tasks:
  gen-turns/proxy: {starts_in: 100ms..1s, stops_in: 0s..2s}
  gen-*: {starts_in: 100ms..1s, stops_in: 0s..2s, healthy_after: 0s..3s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 45s, run: jobs/in-turns.nomad}
  - {at: 45s, run: jobs/in-turns-everywhere.nomad}
  - {every: 10s..40s, from: 70s, to: 160s, consul_key: shop/colour}
  - {at: 80s..140s, run: jobs/in-turns.nomad, memory_mb: 200, chance: 50%}
  - {at: 190s, consul_key: shop/colour}
  - {at: 193s..210s, drain: 1 random client, deadline: 10m, for: 50s}
  - {every: 15s..40s, from: 75s, to: 230s, crash: leader, for: 500ms..4s}
  - {every: 10s..30s, from: 75s, to: 230s, crash: 1 random client, for: 100ms..1s}
until: 360s
expect:
  - {always: job gen-turns serving >= 2, from: 70s}
  - {always: job gen-edge serving >= 2, from: 70s, to: 190s}
  - {job: gen-turns, serving: 3}
  - {job: gen-edge, serving: 3}
require: [an allocation got its turn to restart, a leader died]
