# A bad value stops a rolling restart after one instance, and the corrected value lets it finish.
name: rolling-restart-halts
about: >
  The halt survives a change of leader and restarts of the clients. Later, a node loses power during a roll.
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
  - {at: 70s, consul_key: shop/fault, value: checks}
  - {at: 80s..120s, crash: leader, for: 2s}
  - {at: 80s..120s, crash: clients, for: 500ms}
  - {at: 250s, consul_key: shop/fault, value: corrected}
  - {at: 310s, consul_key: shop/colour}
  - {at: 315s..330s, power_loss: 1 random client, for: 40s}
until: 480s
expect:
  - {always: job gen-turns serving >= 2 and job gen-edge serving >= 2, from: 70s, to: 310s}
  - {always: job gen-turns serving = 2 and job gen-edge serving = 2, from: 120s, to: 250s}
  - {eventually: job gen-turns serving = 3 and job gen-edge serving = 3, from: 250s, within: 30s}
  - {logs: rolling restart halted}
  - {job: gen-turns, serving: 3}
require: [a rolling restart halted]
