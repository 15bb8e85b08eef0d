# Tasks crash soon after they start, a few times or always. They are restarted, then rescheduled, at a limited rate.
name: crash-loop
about: >
  Shows how the "restart" and "reschedule" blocks of the job specification handle a bad release.
cluster: {servers: 3, clients: 3}
tasks:
  fleet: {runs: 2s..4s, exits: [1, 1, 1, 0]}
  tally: {runs: 2s..6s, fails: 30%}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 10s, run: jobs/tally.nomad}
  - {at: 30s, crash: leader, for: 3s}
  - {at: 50s, stop: fleet}
until: 60s
settle: 6m
expect:
  - {at_the_end: job fleet live = 0}
  - {always: job tally live <= 5}
require: [a task failed, an allocation failed]
