# The lower indexes are all in one zone when the count is lowered. One of them moves to the other zone.
name: scale-in-over-zones
about: A higher instance stands in meanwhile. Losing the first zone afterwards must leave an instance.
cluster:
  servers: 1
  clients:
    - {name: east, count: 2, datacenter: east}
    - {name: west, count: 2, datacenter: west}
variables:
  nomad/jobs/edge: {colour: red}
timeline:
  - {at: 12s, drain: west-1, deadline: 1m, for: 20s}
  - {at: 12s, drain: west-2, deadline: 1m, for: 20s}
  - {at: 15s, run: jobs/one-per-node.nomad, vars: {count: "2"}}
  - {at: 40s, run: jobs/one-per-node.nomad}
  - {at: 60s, run: jobs/one-per-node.nomad, vars: {count: "2"}}
  - {at: 90s, power_loss: east-1, for: 10s}
  - {at: 90s, power_loss: east-2, for: 10s}
until: 130s
expect:
  - {always: job edge serving >= 2, from: 35s, to: 89s}
  - {always: job edge live = 2, from: 80s, to: 89s}
  - {always: job edge serving >= 1, from: 35s}
  - {job: edge, serving: 2}
require: [an allocation was placed]
