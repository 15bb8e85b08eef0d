# The leader can send but not receive. Its followers still get heartbeats, but it cannot commit anything.
name: deaf-leader
about: >
  consul#54 and cockroach#104042: a partition in one direction. A leader that does not hear from a quorum must step down
  (check-quorum, raft thesis 6.2; TigerBeetle on liveness, July 2023).
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 15s, partition: followers + clients -> leader, for: 20s}
  - {at: 17s, run: jobs/fleet.nomad, id: later, count: 2}
until: 45s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {job: later, running: 2}
  - {eventually: leader lost, within: 10s, from: 15s}
require: [a leader stepped down by itself]
