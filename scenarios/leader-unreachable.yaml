# The leader is healthy, but the clients cannot reach it. Their requests must go through the other servers.
name: leader-unreachable
about: >
  nomad#17974: the leader's RPC port was unreachable for half a minute, and clients restarted all their allocations.
  nomad#4666: clients forgot all servers but the leader.
cluster:
  servers: 3
  clients: 6
  config: {failover_heartbeat_ttl: 60s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 12}
  - {at: 15s, partition: leader | clients, for: 30s}
until: 60s
expect:
  - {job: fleet, running: 12}
  - {never: node down}
  - {never: allocation lost}
  - {always: job fleet live = 12, from: 15s}
require: [an allocation was placed, a connection broke]
