# One server of three is off for minutes. It returns only after a second has failed.
name: two-of-three
about: >
  The first must have kept its vote, so that the two that run elect a leader.
cluster: {servers: 3, clients: 1}
timeline:
  - {at: 20s, power_loss: server-1, for: 130s}
  - {at: 140s, power_loss: server-2, for: 2m}
  - {at: 200s, run: jobs/fleet.nomad, count: 1}
until: 270s
expect:
  - {eventually: leaders = 1, from: 150s, within: 40s}
  - {job: fleet, running: 1}
require: [a failed third voter kept its vote]
