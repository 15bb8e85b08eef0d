# A server fails permanently. A spare joins, the dead server is forced to leave, and the cluster recovers.
name: replaced-server
about: >
  nomad#1026: failed servers stayed in the peer set for ever. Adding one and removing another are two changes, each of one
  server (raft thesis 4.1).
cluster: {servers: 3, clients: 2, spares: 1}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 18s, replace: 1 random follower}
  - {at: 40s, run: jobs/fleet.nomad, id: later, count: 2}
until: 60s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {job: later, running: 2}
  - {eventually: voters >= 3 and servers alive >= 3, within: 40s, from: 18s}
require: [the configuration was changed]
