# The leader's disk repeatedly hangs for seconds. Heartbeats continue, but commits wait.
name: slow-disk
about: >
  hashicorp/raft#503, consul#3552, consul#22064: a leader whose disk does not answer stays leader, since heartbeats need
  no disk. Leadership has to depend on progress.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 15s, disk_slow: leader, by: 4s, for: 15s}
  - {every: 2s..4s, from: 15s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
until: 40s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [an entry was committed while there were faults]
