# A server's disk is full. It must not acknowledge writes that it cannot store, and must restart once space is free.
name: full-disk
about: >
  nomad#3834, nomad#14624: servers did not start after their disk was full. braft PR 461: the log was compacted although
  the snapshot had failed.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {every: 1s..2s, from: 12s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
  - {at: 15s, disk_full: 1 random follower, for: 10s}
  - {at: 28s, disk_full: leader, for: 8s}
until: 40s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [a disk refused an operation]
