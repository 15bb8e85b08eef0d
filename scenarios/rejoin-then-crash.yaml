# One of three servers leaves and returns, and soon afterwards the leader dies: the two that run must go on deciding.
name: rejoin-then-crash
about: >
  consul#8118, nomad#1589: the server that returned had no vote until autopilot had found it stable, so the cluster had two
  voters, and stood still when one of them died. The third voter does not wait.
cluster:
  servers: 3
  clients: 2
  config: {autopilot: {server_stabilization_time: 30s}}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 2}
  - {at: 15s, leave: 1 random follower, for: 8s}
  - {at: 35s, crash: leader, for: 40s}
  - {at: 42s, run: jobs/fleet.nomad, id: later, count: 2}
until: 80s
settle: 4m
expect:
  - {job: fleet, running: 2}
  - {eventually: job later running = 2, within: 25s, from: 42s}
require: [a member left, a non-voter was promoted, a leader died]
