# One server's links drop a third of the traffic and delay the rest.
name: flaky-link
about: >
  consul#5567 and the Rapid paper (ATC'18): one member with a bad link makes others flap. TCP connections are only
  delayed, so replication continues.
cluster: {servers: 5, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 12s, flaky: 1 random follower | rest, drop: 35%, latency: "lognormal(20ms, 1)", duplication: 5%, for: 30s}
  - {every: 3s..6s, from: 14s, to: 40s, run: jobs/fleet.nomad, id: "w*", count: 1}
until: 45s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {always: leaders <= 1, from: 14s}
require: [an entry was committed while there were faults]
