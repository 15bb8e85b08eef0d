# Two instances must move for a lower count, and each needs the port of its stand-in. They move one at a time.
name: scale-in-without-room
about: The lower indexes are all in the first of three zones. Losing that zone afterwards must leave two instances.
cluster:
  servers: 1
  clients:
    - {name: east, count: 3, datacenter: east}
    - {name: west, datacenter: west}
    - {name: north, datacenter: north}
variables:
  nomad/jobs/edge: {colour: red}
tasks:
  edge: {starts_in: 1s..2s}
timeline:
  - {at: 12s, drain: west, deadline: 1m, for: 20s}
  - {at: 12s, drain: north, deadline: 1m, for: 20s}
  - {at: 15s, run: jobs/one-per-node.nomad, vars: {count: "3"}}
  - {at: 40s, run: jobs/one-per-node.nomad, vars: {count: "5"}}
  - {at: 60s, run: jobs/one-per-node.nomad, vars: {count: "3"}}
  - {at: 90s, power_loss: east-1, for: 10s}
  - {at: 90s, power_loss: east-2, for: 10s}
  - {at: 90s, power_loss: east-3, for: 10s}
until: 130s
expect:
  - {always: job edge serving >= 2, from: 35s}
  - {always: job edge live = 3, from: 80s, to: 89s}
  - {job: edge, serving: 3}
require: [an allocation was placed]
