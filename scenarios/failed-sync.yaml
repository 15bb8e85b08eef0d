# A disk sync fails. The unsynced data may be lost, so a successful retry cannot be trusted.
name: failed-sync
about: >
  "fsyncgate": after a failed fsync, pages are marked clean although they never reached the disk. C-raft#470, #450 and
  #314: most of its Jepsen failures came from continuing after an error. A failed sync stops the server.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {every: 1s..2s, from: 12s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
  - {every: 6s..9s, from: 15s, to: 35s, sync_error: 1 random server, for: 2s..4s}
until: 40s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [a disk refused an operation, a server restarted]
