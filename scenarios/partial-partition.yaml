# One follower cannot reach the leader, but the third server reaches both. The follower must not depose the leader.
name: partial-partition
about: >
  Cloudflare, November 2020: a switch that let some packets through made an etcd member depose healthy leaders again and
  again. Pre-vote and stickiness (raft thesis 9.6) keep the leader.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 15s, partition: leader | 1 random follower, for: 30s}
  - {at: 25s, run: jobs/fleet.nomad, id: later, count: 2}
until: 50s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {job: later, running: 2}
  - {count_of: leader elected, is: 0..2, from: 15s, to: 45s}
require: [a pre-vote failed]
