# Servers fail one at a time and stay down for minutes. Autopilot removes them until three voters are left.
name: autopilot-cleanup
about: >
  nomad#1026: a dead server that stays a voter counts against the quorum, but removing servers too eagerly can lose the
  quorum. Five servers lose three, one at a time, and keep working. The last keeps its vote. Servers that return are added again.
cluster: {servers: 5, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 20s, crash: 1 random follower}
  - {at: 140s, crash: leader}
  - {at: 260s, crash: 1 random follower}
  - {at: 380s, run: jobs/fleet.nomad, id: later, count: 2}
  - {at: 385s, operator: operator autopilot health, exit: 1}
  - {at: 390s, start: down}
until: 450s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {job: later, running: 2}
  - {eventually: voters = 4, within: 110s, from: 20s}
  - {eventually: voters = 3, within: 110s, from: 140s}
  - {eventually: voters = 3, within: 5s, from: 380s}
  - {eventually: leaders = 1, within: 10s, from: 140s}
  - {at_the_end: voters = 5}
require: [a dead server was cleaned up, a leader died, a non-voter was promoted, a failed third voter kept its vote]
