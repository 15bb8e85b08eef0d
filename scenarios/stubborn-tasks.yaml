# Tasks start slowly and ignore their kill signal. They must be killed, but only after the kill timeout.
name: stubborn-tasks
about: >
  nomad#9998, #6667, #14293: tasks were reported as stopped while they still ran alongside their replacements. ORPHAN
  checks that no task outlives its allocation.
cluster: {servers: 3, clients: 3}
tasks: {fleet: {starts_in: 1s..8s, ignores_signals: true}}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  - {at: 25s, run: jobs/fleet.nomad, count: 3}
  - {at: 35s, crash: 1 random client, for: 3s}
  - {at: 45s, stop: fleet, purge: true}
until: 60s
settle: 6m
expect:
  - {at_the_end: tasks running = 0}
require: [an allocation was stopped, a client reported on an allocation that was to stop, a job was stopped]
