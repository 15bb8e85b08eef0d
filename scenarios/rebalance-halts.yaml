# A rebalance halts because the first moved instance does not serve. A later one is cancelled.
name: rebalance-halts
about: >
  A value that only new instances read is bad, so each further move would cost another instance.
cluster:
  servers: 1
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
  - {at: 70s, consul_key: shop/fault, value: checks}
  - {at: 80s, operator: operator rebalance -apply gen-even, exit: 2}
  - {at: 125s, operator: operator rebalance -status, says: is halted}
  - {at: 126s, operator: operator rebalance, says: does not serve}
  - {at: 130s, rebalance: single, for: 100ms..2s}
  - {at: 150s, operator: operator rebalance -status, says: is cancelled}
until: 160s
expect:
  - {always: job gen-even serving >= 2, from: 75s}
  - {always: job single serving >= 1, from: 75s}
  - {job: single, running: 1}
require: [a rebalance halted]
