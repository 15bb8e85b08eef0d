# Every server that the clients' configuration names is replaced, one after the other.
name: all-servers-replaced
about: Clients must learn of the new servers from the answers to their heartbeats.
cluster: {servers: 3, spares: 3, clients: 2, config: {raft_multiplier: 3}}
timeline:
  - {at: 20s, run: jobs/fleet.nomad, count: 3}
  - {at: 30s, join: spares}
  - {at: 70s, leave: server-1}
  - {at: 100s, leave: server-2}
  - {at: 130s, leave: server-3}
until: 220s
settle: 6m
expect:
  - {job: fleet, running: 3}
  - {at_the_end: nodes ready = 2 and voters = 3}
require: [a non-voter was promoted]
