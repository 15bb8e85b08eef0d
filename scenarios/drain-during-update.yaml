# A drain takes an instance while an update is being planned: together they keep to `max_parallel`.
name: drain-during-update
about: >
  The update's snapshot shows three serving instances. The drain marks one before the plan arrives, or its mark is still
  on the way into the log. The plan applier must ask the roster again.
cluster: {servers: 3, clients: 3}
hosts: {compute: 1s}
disks: {sync: 100ms}
tasks:
  web: {starts_in: 4s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, run: jobs/no-second-try.nomad, count: 3}
  - {at: 60s, run: jobs/no-second-try.nomad, count: 3, vars: {build: "2"}}
  - {at: 59800ms..61s, drain: 1 random client, for: 1m}
  - {at: 115s, operator: job deployments -latest web, says: successful}
until: 2m
expect:
  - {always: job web serving >= 2, from: 50s}
  - {at_the_end: job web serving = 3}
