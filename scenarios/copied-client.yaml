# A machine is made from the image of another one, with its client's folder: two machines say that they are one node.
name: copied-client
about: >
  nomad#1240: one node in the books, with twice the tasks that were wanted. The one that was there first stays, and the other
  becomes a node of its own.
cluster: {servers: 3, clients: 3}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  - {at: 25s..35s, clone: client-1, onto: client-2}
  - {every: 10s..20s, from: 30s, to: 80s, crash: leader, for: 500ms..2s}
until: 90s
settle: 6m
expect:
  - {job: fleet, running: 6}
  - {at_the_end: nodes ready = 3 and tasks running = 6}
  - {logs: two agents run under one node ID}
require: [two agents ran under one node ID]
