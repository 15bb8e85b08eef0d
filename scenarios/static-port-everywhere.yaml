# An instance that its own static port keeps off every node holds up no drain, rolling restart or update.
name: static-port-everywhere
about: The first drain cannot start a replacement first. Each later step still takes one instance at a time.
cluster: {servers: 1, clients: 4}
variables:
  nomad/jobs/edge: {colour: red}
tasks:
  edge: {starts_in: 1s..2s}
timeline:
  - {at: 15s, run: jobs/one-per-node.nomad, vars: {start_first: "true"}}
  - {at: 40s, drain: client-1, deadline: 1h, for: 150s}
  - {at: 55s, drain: client-2, deadline: 1h, for: 135s}
  - {at: 70s, operator: var put -force nomad/jobs/edge colour=blue}
  - {at: 100s, run: jobs/one-per-node.nomad, vars: {release: "2"}}
until: 230s
expect:
  - {always: job edge live = 3, from: 50s, to: 54s}
  - {always: job edge live = 2, from: 65s, to: 189s}
  - {always: job edge serving >= 1, from: 35s}
  - {eventually: job edge serving = 1, from: 70s, within: 10s}
  - {eventually: job edge serving = 1, from: 100s, within: 10s}
  - {job: edge, serving: 4}
require: [an allocation got its turn to restart]
