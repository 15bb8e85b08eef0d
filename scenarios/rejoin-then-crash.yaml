# One of three servers leaves and rejoins, and the leader crashes soon after. The other two must keep a quorum.
name: rejoin-then-crash
about: >
  consul#8118, nomad#1589: a returning server was a non-voter until autopilot considered it stable, so the cluster had
  two voters and stalled when one died. Here the third voter is promoted without that wait.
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
