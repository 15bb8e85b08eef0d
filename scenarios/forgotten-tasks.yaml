# A client's data directory is deleted while its tasks run. It restarts as a new node, and the tasks are orphaned.
name: forgotten-tasks
about: >
  Each task has a supervisor that stops it when the task's state is deleted, so no orphaned process runs alongside its
  replacement.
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
