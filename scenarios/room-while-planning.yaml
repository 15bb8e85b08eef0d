# Batch tasks finish while the scheduler plans on a stale state. The evaluation that found no capacity must run again.
name: room-while-planning
about: >
  nomad#1199: capacity became free while an evaluation was being scheduled. The evaluation then blocked, and nothing woke it.
  Here a plan takes about as long as a task runs, and the only client has room for two tasks.
cluster:
  servers: 1
  clients: 1
  machine: {cpu_mhz: 2000, memory_mb: 1100}
hosts: {compute: 500ms..3s}
tasks:
  tally: {runs: 1s..3s}
timeline:
  - {at: 15s, run: jobs/tally.nomad, count: 10, memory_mb: 400}
until: 60s
settle: 2m
expect:
  - {job: tally, complete: 10}
require: [an evaluation was blocked, a blocked evaluation was woken]
