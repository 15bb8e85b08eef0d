# A snapshot is restored while a client leaves. The restore discards the node's drain, so the client must ask again.
name: restore-during-leave
about: >
  Otherwise the agent waits for its whole deadline, and then exits with its allocations still in place.
cluster:
  servers: 1
  clients: [{count: 1, config: {client: {drain_on_shutdown: {deadline: 5m}}}}, {count: 2}]
workload: {steps: 0}
tasks:
  fleet: {starts_in: 8s}
timeline:
  - {at: 20s, run: jobs/fleet.nomad, count: 8, memory_mb: 2000}
  - {at: 60s, operator: operator snapshot save before.snap, exit: 0}
  - {at: 65s, leave: client-1}
  - {at: 68s, operator: operator snapshot restore before.snap, exit: 0}
until: 200s
expect:
  - {eventually: nodes down = 1, from: 68s, within: 120s}
  - {always: job fleet running >= 7, from: 60s}
require: [a saved state was restored]
