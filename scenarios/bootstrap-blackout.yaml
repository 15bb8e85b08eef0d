# All servers of a new cluster lose power before the first election, and one returns much later.
name: bootstrap-blackout
about: >
  The first leader has not seen one of its peers in gossip since its restart. It must remember which release that peer
  runs, or it would use only the features of the first release and place jobs without a deployment.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 1100ms, power_loss: server-1, for: 1s}
  - {at: 1100ms, power_loss: server-2, for: 1s}
  - {at: 1100ms, power_loss: server-3, for: 20s}
  - {at: 5s, run: jobs/fleet.nomad, count: 2}
until: 25s
settle: 2m
expect: [{job: fleet, running: 2}]
require: [a leader was elected]
