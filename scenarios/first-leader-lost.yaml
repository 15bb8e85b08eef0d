# The first leader is cut off before it has replicated the cluster's name, and returns after autopilot has removed it.
name: first-leader-lost
about: The second leader must choose the same name, or it would reject the first as a server of another cluster.
cluster: {servers: 3, clients: 1}
network: {latency: 5ms..10ms}
nemeses:
  - {when: commit advanced, odds: 100%, partition: "it | rest", for: 2m, budget: 1}
timeline:
  - {at: 40s, run: jobs/fleet.nomad, count: 2}
until: 130s
settle: 3m
expect: [{job: fleet, running: 2}]
require: [a leader was elected]
