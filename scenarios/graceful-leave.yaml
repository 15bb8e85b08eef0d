# Servers and clients leave gracefully. The peer set shrinks, allocations migrate, and a server may rejoin.
name: graceful-leave
about: >
  Checks the documented behaviour of leave_on_interrupt and force-leave (serf#606, hashicorp/raft#524).
cluster:
  servers: 5
  clients: 10
  config: {failover_heartbeat_ttl: 60s}
network: {latency: 200us..2ms}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 20}
  - {at: 30s, leave: 1 random follower}
  - {at: 45s, leave: leader, for: 40s}
  - {at: 60s, leave: 2 random clients}
  - {at: 120s, crash: 1 random follower}
  - {at: 125s, force_leave: down}
until: 170s
settle: 2m
expect:
  - {job: fleet, running: 20}
require: [a member left, the configuration was changed]
