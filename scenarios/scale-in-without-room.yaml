# A move for the spread would need the port of its stand-in, so nothing moves.
name: scale-in-without-room
about: The lower indexes are all in the first of three zones. The count comes before the spread.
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
until: 90s
expect:
  - {always: job edge serving >= 3, from: 35s}
  - {always: job edge live = 3, from: 80s}
  - {job: edge, serving: 3}
require: [an allocation was placed]
