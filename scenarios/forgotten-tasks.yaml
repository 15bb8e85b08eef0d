# A client's data folder is removed while its tasks run: it starts as a new node, and nobody knows the old processes.
name: forgotten-tasks
about: >
  Each task has a supervisor, which ends it when nothing is kept of it any more: no process of an old life stays beside the one
  that has taken its place.
cluster: {servers: 3, clients: 3}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  - {at: 20s..30s, remove_data: 1 random client, for: 0s..5s}
  - {at: 60s..70s, remove_data: 1 random client}
until: 90s
settle: 4m
expect:
  - {job: fleet, running: 6}
  - {at_the_end: tasks running = 6}
