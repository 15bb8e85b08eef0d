# Two of three servers go down. The third must not commit or lose anything, and work resumes when one returns.
name: lost-quorum
about: >
  consul#3151 and nomad#6564 describe outages in which a majority was down. Here the majority returns, so no peers.json
  recovery is needed.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 15s, crash: leader, for: 20s}
  - {at: 16s, crash: 1 random server, for: 22s}
  - {at: 20s, run: jobs/fleet.nomad, id: later, count: 2}
  - {at: 20s, operator: operator raft list-peers, "on": servers, exit: 1}   # there is no leader
until: 45s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {job: later, running: 2}
  - {never: job later running > 0, from: 20s, to: 34s}
require: [a leader died, a request was refused for want of a leader]
