# A client does not return from a power cut. It has no services, so the new leader waits five minutes for it.
name: silence-after-blackout
about: >
  While the leader waits for a machine that may only be slow to boot, its job does not run. The overview must say so.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 15s, run: jobs/fleet.nomad, count: 4}
  - {at: 40s, power_loss: servers, for: 10s}
  - {at: 40s, power_loss: client-1, for: 6m}
until: 7m
settle: 5m
expect: [{job: fleet, running: 4}]
require: [a node was marked down]
