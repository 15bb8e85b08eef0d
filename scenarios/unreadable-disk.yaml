# Directories are unreadable when agents start. An agent must not treat an unreadable directory as empty.
name: unreadable-disk
about: >
  One EIO while listing the Raft directory once made a single server bootstrap a new cluster and lose every job.
  Likewise, a client that cannot read its IDs would register as a new node and orphan its tasks. An agent that cannot
  read its data must exit without changes, and the service manager restarts it.
cluster: {servers: 1..3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 12s, read_error: servers + clients, share: 10%..30%, for: 32s}
  - {every: 2s..6s, from: 13s, to: 40s, restart: 1 random server}
  - {every: 4s..8s, from: 13s, to: 40s, restart: 1 random client}
  - {every: 500ms..2s, from: 14s, to: 44s, start: down}
until: 50s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [a folder could not be read, a server restarted, a restarted client looked for its tasks]
