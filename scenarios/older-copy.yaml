# A server is restored from an old backup, and the only server with the newer writes is too slow to win an election.
name: older-copy
about: >
  Raft trusts every disk. The restored server and a server that was down form a majority, and could elect a leader that
  lacks committed entries. They must withhold their votes once the third server has reported its log.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 2}
  - {at: 12s, backup: server-2, for: 10s}
  - {at: 13s, crash: server-3}
  - {at: 18s, run: jobs/fleet.nomad, id: later, count: 2}   # Only server-1 and server-2 store this job.
  - {at: 25s, disk_slow: server-1, by: 15s, for: 14s}
  - {at: 26s, start: server-2}
  - {at: 33s, start: server-3}
until: 60s
settle: 4m
expect:
  - {job: fleet, running: 2}
  - {job: later, running: 2}
  - {never: leaders > 0, from: 26s, to: 39s}
require: [a server restarted]
