# The first instance of a new version crashes, and the deployment fails. That instance holds up no drain.
name: drain-after-crashed-update
about: A failed deployment does not reschedule it. Two machines are drained, and then switched off.
cluster: {servers: 1, clients: 4}
variables:
  nomad/jobs/edge: {colour: red}
tasks:
  edge@1: {runs: 500ms, exit_code: 1}
timeline:
  - {at: 15s, run: jobs/one-per-node.nomad, vars: {count: "3"}}
  - {at: 40s, run: jobs/one-per-node.nomad, vars: {count: "3", release: "2"}}
  - {at: 100s, drain: client-1, deadline: 1h, for: 50s}
  - {at: 100s, drain: client-2, deadline: 1h, for: 50s}
  - {at: 125s, power_loss: client-1, for: 10s}
  - {at: 125s, power_loss: client-2, for: 10s}
  - {at: 160s, run: jobs/one-per-node.nomad, vars: {count: "3"}}
until: 200s
expect:
  - {always: job edge serving >= 1, from: 35s, to: 159s}
  - {always: job edge serving = 2, from: 120s, to: 159s}
  - {job: edge, serving: 3}
require: [an allocation was placed]
