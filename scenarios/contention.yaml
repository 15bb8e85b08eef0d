# Many schedulers compete for little capacity. The plan applier must reject conflicting plans from stale snapshots.
name: contention
about: >
  nomad#9506, #13064, #27340: "plan for node rejected". The leader checks every plan against the node's current state.
  Rejected plans are retried, and no node is ever overcommitted.
cluster:
  servers: 3
  clients: 3
  machine: {cpu_mhz: 2000, memory_mb: 1100}
  config: {num_schedulers: 4}
hosts: {compute: 50ms..500ms}
timeline:
  - {every: 50ms..300ms, from: 8s, to: 16s, run: jobs/fleet.nomad, id: "w*", count: 1..2}
  - {at: 20s, crash: 1 random client, for: 20s}
until: 30s
settle: 6m
require: [an evaluation was blocked, an allocation was placed, a plan was rejected for a node]
