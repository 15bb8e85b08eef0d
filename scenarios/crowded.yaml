# Jobs exceed the cluster's capacity. Freed resources must unblock the evaluations that can use them.
name: crowded
about: >
  nomad#1199, #15980, #15858, #2772: evaluations stayed blocked although nodes were idle.
cluster:
  servers: 3
  clients: 2
  machine: {cpu_mhz: 2000, memory_mb: 1024}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, id: first, count: 6}
  - {at: 10s, run: jobs/fleet.nomad, id: second, count: 4}
  - {at: 20s, run: jobs/fleet.nomad, id: first, count: 2}
  - {at: 26s, crash: leader, for: 4s}
  - {at: 32s, stop: first, purge: true}
until: 45s
settle: 6m
expect:
  - {job: second, running: 4}
  - {eventually: job second running = 4, within: 40s, from: 20s}
  - {always: job first running <= 6}
require: [an evaluation was blocked, a blocked evaluation was woken]
