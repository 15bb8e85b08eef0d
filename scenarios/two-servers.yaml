# A cluster has two servers. Neither may commit anything while the other is down or partitioned.
name: two-servers
about: >
  hashicorp/raft 163a55f: in clusters of even size, n/2 was counted as a majority. Raft paper 5.2: a majority is more
  than half.
cluster: {servers: 2, clients: 1}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 2}
  - {at: 15s, partition: server-1 | server-2, for: 12s}
  - {at: 18s, run: jobs/fleet.nomad, id: later, count: 1}
  - {at: 35s, crash: 1 random server, for: 4s}
until: 45s
settle: 6m
expect:
  - {job: fleet, running: 2}
  - {never: leaders > 1, from: 29s, to: 34s}
require: [an even number of voters decided, a leader was deposed]
