# The only client that can run a job misses its heartbeats, then reconnects with its tasks still running.
name: nobody-takes-over
about: >
  nomad#5876, #4151: a task was marked lost, killed when its node returned, and started again, although it had never
  been replaced.
cluster:
  servers: 3
  clients: 1
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 20s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 35s, pause: client-1, for: 30s..60s}
  - {at: 110s, partition: client-1 | rest, for: 30s..60s}
until: 180s
settle: 6m
expect:
  - {job: fleet, running: 3}
  - {eventually: node down, within: 30s, from: 35s}
  - {always: count of allocation placed <= 3}
require: [a node was marked down, a node came back up after it was marked down]
