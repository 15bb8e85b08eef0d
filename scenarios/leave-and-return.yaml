# Clients leave and restart while leaders crash. Each client must receive allocations again.
name: leave-and-return
about: "nomad#4281: a client that had left gracefully came back ineligible, and stayed so."
cluster: {servers: 3, clients: 2}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 20s, leave: client-1, for: 5s..15s}
  - {at: 50s, leave: client-2, for: 5s..15s}
  - {at: 50s..51s, chance: 50%, crash: client-2}   # The client crashes while it is leaving.
  - {every: 10s..20s, from: 19s, to: 70s, crash: leader, for: 1s..3s}
until: 130s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [a leader died]
