# The network constantly drops, duplicates and reorders datagrams. Gossip must not mark live servers as failed.
name: lossy-network
about: >
  Lifeguard (arXiv 1707.00788) uses suspicion, refutation and awareness to avoid false positives. The 8 % loss models a
  badly overloaded switch.
cluster: {servers: 5, clients: 3}
network: {latency: "lognormal(1ms, 0.7)", loss: 8%, duplication: 5%, reordering: 10%, reorder_by: 20ms}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 6}
until: 60s
settle: 6m
expect:
  - {job: fleet, running: 6}
  - {always: servers alive = 5, from: 15s}
require: [an allocation was placed]
