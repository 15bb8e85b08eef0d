# Agents restart while they cannot reach a server. Their tasks stop after `stop_on_client_after`, no sooner and no later.
name: restarts-while-cut-off
about: >
  The servers start a replacement when `stop_on_client_after` has passed. An agent that counts from its own start runs a
  second copy, and one that counts too much stops a task during a short outage.
cluster:
  servers: 1
  clients: 3
  config: {min_heartbeat_ttl: 3s, heartbeat_grace: 3s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 15s, run: jobs/exclusive.nomad}
  - {at: 40s, partition: client-1 | rest, for: 90s}
  - {at: 60s..75s, crash: client-1, for: 100ms..20s}
  - {at: 40s, partition: client-2 | rest, for: 15s}
  - {at: 42s..52s, crash: client-2, for: 100ms..2s}
  - {at: 90s, partition: client-2 | rest, for: 30s}
  - {at: 40s, crash: client-3, for: 20s..30s}
  - {at: 100s, partition: client-3 | rest, for: 30s}
until: 140s
expect:
  - {job: exclusive, running: 3}
require: [a restarted client looked for its tasks, a node was marked down]
