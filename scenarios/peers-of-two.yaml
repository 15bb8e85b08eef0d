# An operator repeatedly removes one of two servers, which then rejoins, while servers crash and restart.
name: peers-of-two
about: >
  With two voters, every commit needs both, including membership changes. A removed server must no longer be needed, and
  a returning server must catch up before it takes part in commits.
cluster: {servers: 2, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  # The command may fail, because the server may not have rejoined since the last removal.
  - {every: 9s..15s, from: 14s, to: 70s, operator: operator raft remove-peer -peer-address=10.0.0.2:4647, may_fail: true}
  - {every: 5s..9s, from: 16s, to: 70s, chance: 50%, crash: 1 random server, for: 200ms..2s}
  - {every: 2s..4s, from: 10s, to: 70s, run: jobs/fleet.nomad, id: "w*", count: 0}
until: 75s
settle: 6m
expect: [{job: fleet, running: 4}]
require: [the configuration was changed, an even number of voters decided]
