# A server restarts with an empty disk, so it has its old name and address but a new ID.
name: empty-disk
about: >
  A machine is reinstalled. Its old ID is still a voter, but its log and votes are lost. The leader must remove the old
  ID before it adds the new one, one change at a time (Raft thesis 4.1; consul#870, nomad#1026). Otherwise servers that
  lost their logs could form a majority.
cluster: {servers: 5, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 18s, reformat: 1 random follower, for: 2s..8s}
  - {at: 40s, run: jobs/fleet.nomad, id: later, count: 2}
until: 60s
settle: 4m
expect:
  - {job: fleet, running: 4}
  - {job: later, running: 2}
  - {eventually: voters = 5 and servers alive = 5, within: 60s, from: 20s}
require: [the configuration was changed, a server was taken out of the configuration]
