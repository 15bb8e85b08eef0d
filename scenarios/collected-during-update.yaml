# An update meets an instance that has failed for good. Then garbage collection removes that allocation.
name: collected-during-update
about: The update replaces the failed instance first and ends, also under a new leader.
cluster: {servers: 3, clients: 1}
tasks:
  web@1: {fails_to_start: 100%}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, run: jobs/no-second-try.nomad, count: 1}
  - {at: 30s, run: jobs/no-second-try.nomad, count: 2, vars: {build: "2"}}
  - {at: 40s, run: jobs/no-second-try.nomad, count: 2, vars: {build: "2", log_files: "5"}}
  - {at: 50s, operator: system gc}
  - {at: 50100ms..50600ms, crash: leader, for: 5s}
  - {at: 85s, operator: job deployments -latest web, says: successful}
until: 90s
expect:
  - {always: job web running >= 1, from: 25s}
  - {always: job web running = 2, from: 49s}
  - {at_the_end: job web running = 2}
require: [an allocation failed]
