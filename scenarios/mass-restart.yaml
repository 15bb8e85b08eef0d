# All servers are killed and restarted at the same time, as a configuration management tool might do.
name: mass-restart
about: >
  memberlist#311 (4500 nodes): members that restarted with a lower incarnation than their peers remembered stayed dead.
cluster: {servers: 5, clients: 3}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  - {every: 9s..12s, from: 15s, to: 40s, restart: servers}
  - {at: 30s, restart: servers + clients, for: 200ms}
until: 45s
settle: 6m
expect:
  - {job: fleet, running: 6}
require: [a server restarted, a leader died, a restarted client looked for its tasks]
