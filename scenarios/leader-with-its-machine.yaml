# The leader and some clients lose power together. The new leader must still detect that those clients are down.
name: leader-with-its-machine
about: >
  nomad#7645, #1747, #4443: allocations on a machine that died with the leader were replaced only after the long
  failover heartbeat TTL. This scenario sets that TTL explicitly.
cluster:
  servers: 3
  clients: 6
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 12s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 12}
  - {at: 35s, power_loss: leader + 2 random clients, for: 45s}    # all clients have registered by now
until: 85s
settle: 6m
expect:
  - {job: fleet, running: 12}
  - {eventually: count of node down >= 2, within: 40s, from: 35s}
require: [a leader died, a node was marked down, a lost allocation was replaced]
