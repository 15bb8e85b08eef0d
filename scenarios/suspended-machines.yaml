# Machines are suspended, and their network returns later than they do. `stop_on_client_after` counts all that time.
name: suspended-machines
about: >
  A task ran beside its replacement for the whole limit after its machine woke. A suspended leader also answers its own
  client's heartbeat when it wakes, before it learns that it has been deposed.
cluster: {servers: 3, clients: 3, shape: combined}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, run: jobs/exclusive.nomad}
  - {at: 40s, pause: 1 random follower, for: 2s..20s}
  - {at: 70s, partition: leader | rest, for: 100s}
  - {at: 70s, pause: leader, for: 25s..70s}
until: 180s
expect:
  - {job: exclusive, running: 3}
require: [a leader was deposed, a node was marked down]
