# Two nodes come back empty, and a rebalance moves services to them while leaders crash.
name: rebalance
about: >
  The services stay available, data stays where it is, and a second rebalance has nothing to move.
cluster:
  servers: 3
  clients: 3
  consul: true
  config: {min_heartbeat_ttl: 4s, heartbeat_grace: 8s, failover_heartbeat_ttl: 20s}
network: {latency: 200us..5ms}
consul_keys: {shop/colour: red, shop/fault: none}
tasks:
  gen-*: {starts_in: 100ms..1s, stops_in: 0s..2s, healthy_after: 0s..3s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 45s, drain: client-2 + client-3, for: 20s}
  - {at: 50s, run: jobs/balanced.nomad}
  - {at: 50s, run: jobs/balanced-single.nomad}
  - {at: 50s, run: jobs/balanced-sticky.nomad}
  - {at: 75s, operator: operator rebalance gen-even, says: spread}
  # REBALANCE judges a second run only if the first was planned after more than a minute without changes.
  - {at: 150s, rebalance: all}
  - {every: 5s..20s, from: 151s, to: 180s, crash: leader, for: 500ms..4s}
  - {at: 152s..170s, crash: 1 random client, for: 100ms..1s, chance: 30%}
  - {at: 270s, operator: operator rebalance -status, says: is complete}
  - {at: 275s, operator: operator rebalance -apply, says: No allocations to move}
  - {at: 278s, operator: operator rebalance store, says: its ephemeral disk is sticky}
until: 280s
expect:
  - {always: job gen-even serving >= 2 and job single serving >= 1 and job store running = 2, from: 75s}
  - {job: gen-even, serving: 3}
require: [a rebalance moved an allocation, a leader died]
