# A job fills the cluster by itself, so a drain cannot wait for room.
name: drain-of-a-full-cluster
about: Waiting cannot help, so the drain stops the node's two allocations, and no others.
cluster: {servers: 1, clients: 3, machine: {memory_mb: 1000}}
timeline:
  - {at: 15s, run: jobs/full.nomad}
  - {at: 50s, drain: 1 random client, deadline: 10m, for: 30s}
until: 90s
expect:
  - {always: job full running = 4, from: 60s, to: 79s}
  - {job: full, running: 6}
require: [an allocation was placed]
