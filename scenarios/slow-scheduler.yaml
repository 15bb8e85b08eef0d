# The leader is so slow that evaluations exceed the eval broker's one-minute timeout.
name: slow-scheduler
about: >
  An evaluation that times out is redelivered while its first run is still computing. Only one of the two runs may place
  allocations. An evaluation that fails three times gets a follow-up evaluation.
cluster: {servers: 1..3, clients: 2}
hosts: {compute: 20s..150s}
timeline:
  - {at: 30s, run: jobs/fleet.nomad, count: 3}
  - {at: 31s, run: jobs/fleet.nomad, id: second, count: 2}
  - {at: 32s, run: jobs/fleet.nomad, id: third, count: 1}
until: 10m
settle: 2h
expect:
  - {job: fleet, running: 3}
  - {job: second, running: 2}
  - {job: third, running: 1}
  - {count_of: allocation placed, is: 6}
require: [an evaluation failed]
