# A follower is cut off from the other servers but not from its clients, which must switch to another server.
name: server-without-leader
about: >
  Clients wait for allocations in a blocking query of five minutes, and in a large cluster their heartbeats are minutes
  apart. A server that has known no leader for ten seconds must fail these queries, or the clients start nothing.
cluster:
  servers: 3
  clients: 4
  config: {min_heartbeat_ttl: 2m}
timeline:
  - {at: 40s, partition: server-1 | server-2 + server-3, for: 50s}
  - {at: 45s, run: jobs/fleet.nomad, count: 8, memory_mb: 2000}
until: 90s
settle: 6m
expect:
  # The operator's request fails for as long as it happens to go to server-1.
  - {eventually: job fleet running = 8, within: 30s, after: job fleet registered}
  - {never: node down}
require: [an allocation was placed, a member was declared failed]
