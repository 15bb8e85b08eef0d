# One server of three has failed and has kept its vote. Another leaves, and nobody forces the failed one out.
name: leaving-beside-a-failed-voter
about: >
  The failed voter must be removed first. Otherwise the third server is left with two voters that are gone.
cluster: {servers: 3, clients: 1}
timeline:
  - {at: 20s, power_loss: 1 random follower}
  - {at: 130s, leave: 1 random server}
  - {at: 160s, run: jobs/fleet.nomad, count: 1}
until: 200s
expect:
  - {eventually: voters = 1, from: 130s, within: 20s}
  - {job: fleet, running: 1}
require: [a failed third voter kept its vote, a dead server was cleaned up]
