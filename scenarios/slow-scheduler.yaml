# The leader is so slow that evaluations outlast the minute that the broker gives them.
name: slow-scheduler
about: >
  An evaluation whose time is over is handed out again while its first run still computes. Only one of the two may place
  anything, and one that fails three times is followed by another.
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
