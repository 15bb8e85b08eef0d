# A machine is cloned with its client data directory, so two machines have the same node ID.
name: copied-client
about: >
  nomad#1240: two machines registered as one node and ran every task twice. The original keeps the node ID, and the
  clone becomes a new node.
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
