# The only server's disk hangs for over a minute while it writes a plan. No allocation may be placed twice.
name: plan-commits-late
about: >
  The evaluation times out and is delivered again. Its first plan is in the log, but not yet in the state.
cluster: {servers: 1, clients: 2}
disks: {sync: 100ms}
workload: {steps: 0}
timeline:
  - {at: 30s, run: jobs/sums.nomad}
  - {after: job registered, disk_hang: server-1, for: 65s..110s}
until: 150s
settle: 4m
expect:
  - {always: count of allocation placed <= 2}
require: [an allocation was placed]
