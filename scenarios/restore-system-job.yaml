# A service takes the room of a stopped system job. Once an earlier snapshot is restored, the system job gets it back.
name: restore-system-job
about: >
  The client reports the restored system allocation as complete. That frees its room, and wakes the service that is blocked
  in the restored state.
cluster: {servers: 1..3, clients: 1, machine: {memory_mb: 1000}}
timeline:
  - {at: 20s, run: jobs/half.nomad, memory_mb: 600}
  - {at: 25s, run: jobs/web.nomad, count: 2, memory_mb: 450}
  - {at: 30s, operator: operator snapshot save running.snap, exit: 0}
  - {at: 32s, stop: half}
  - {at: 40s, operator: operator snapshot restore running.snap, exit: 0}
until: 80s
expect:
  - {always: tasks running = 2, from: 38s, to: 39s}
  - {always: tasks running = 1, from: 70s, to: 80s}
require: [a saved state was restored]
