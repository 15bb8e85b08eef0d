# Container engines with live restore go down for a while. The containers of a system job must keep running.
name: live-restore
about: >
  nomad#24105: a node whose driver was down became infeasible for a system job, so a running container was stopped and
  replaced.
cluster:
  servers: 1
  clients: 2
  machine: {live_restore: true}
images: {"*": {present: true}}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 10s, run: jobs/collector.nomad}
  - {at: 60s, engine_restart: client-1, for: 5s..40s}
  - {at: 110s, engine_restart: clients, for: 5s..40s}
  - {at: 111s..150s, crash: client-2, for: 1s}
until: 3m
expect:
  - {always: tasks running = 2, from: 59s}
  - {count_of: allocation placed, is: 0, from: 59s}
  - {job: collector, running: 2}
require: [the container engine could not be reached]
