# The network splits in two, and only one server can reach both halves.
name: bridge
about: >
  Jepsen's "bridge", and the quorum-loss scenario of the OmniPaxos paper (EuroSys'23): progress needs the one server that
  is connected to a quorum.
cluster: {servers: 5, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 12s, partition: bridge of servers, for: 25s}
  - {every: 2s..4s, from: 14s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
until: 40s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [an entry was committed while there were faults, a connection broke]
