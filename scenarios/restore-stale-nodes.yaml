# Nodes change after a snapshot was saved. Once it is restored, their clients must register again.
name: restore-stale-nodes
about: >
  The snapshot has client-1 with a full disk and client-2 with a working one. At the restore it is the other way round.
  Work must leave client-2 for good, and client-1 must take it.
cluster: {servers: 1, clients: 2}
workload: {steps: 0}
timeline:
  - {at: 20s, disk_full: client-1, for: 25s}
  - {at: 25s, run: jobs/fleet.nomad, count: 2}
  - {at: 40s, operator: operator snapshot save before.snap, exit: 0}
  - {at: 70s, disk_full: client-2, for: 110s}
  - {at: 75s, stop: fleet}
  - {at: 100s, operator: operator snapshot restore before.snap, exit: 0}
until: 180s
settle: 4m
expect:
  - {always: job fleet running = 2, from: 150s}
require: [a saved state was restored]
