# The only client is drained while the scheduler plans for it: nothing is placed there until it is eligible again.
name: drain-while-planning
about: >
  A plan is made from a snapshot of the state. The drain of an empty node ends at once, so nothing would move an allocation
  that arrives there later. Only the plan applier sees the node as it is now, and it must reject the plan.
cluster: {servers: 1, clients: 1}
hosts: {compute: 4s}
timeline:
  - {at: 40s, run: jobs/fleet.nomad, count: 2}
  - {at: 41s..42s, drain: client-1, for: 20s}
until: 70s
settle: 2m
expect:
  - {never: allocation placed, to: 60s}
  - {job: fleet, running: 2}
require: [a plan was rejected for a node]
