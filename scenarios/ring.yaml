# Five servers form a ring. Each reaches only its two neighbours, so each sees a different majority.
name: ring
about: >
  Jepsen's "majorities ring". No server reaches all the others, but each forms a majority with its neighbours. The
  leader commits through its neighbours, and elections must eventually end.
cluster: {servers: 5, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 12s, partition: ring of servers, for: 25s}
  - {every: 2s..4s, from: 14s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
until: 40s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [an entry was committed while there were faults, a connection broke]
