# An instance on a machine that is off may not be replaced. Another machine is drained all the same.
name: drain-beside-silent-node
about: The drained instance moves to a machine that has joined since.
cluster:
  servers: 1
  clients: 4
  config: {min_heartbeat_ttl: 4s, heartbeat_grace: 4s}
variables:
  nomad/jobs/edge: {colour: red}
timeline:
  - {at: 12s, drain: client-4, deadline: 1m, for: 20s}
  - {at: 15s, run: jobs/one-per-node.nomad, vars: {count: "3"}}
  - {at: 40s, power_loss: client-1, for: 100s}
  - {at: 70s, drain: client-2, deadline: 1h, for: 60s}
  - {at: 90s, power_loss: client-2, for: 30s}
until: 180s
expect:
  - {always: job edge serving = 2, from: 85s, to: 139s}
  - {job: edge, serving: 3}
require: [an allocation was placed]
