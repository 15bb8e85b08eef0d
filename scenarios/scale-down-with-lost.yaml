# A job is scaled down while a client is down and the scheduler is paused. Surplus lost allocations are not replaced.
name: scale-down-with-lost
about: >
  One evaluation sees both the lost allocations and the lower count. It must give up those above the count without a
  replacement, or the batch job runs more instances than it asks for.
cluster:
  servers: 1
  clients: 3
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s}
timeline:
  - {at: 40s, run: jobs/tally.nomad, count: 6}
  - {at: 45s, operator: operator scheduler set-config -pause-eval-broker=true}
  - {at: 46s, power_loss: 1 random client, for: 30s}
  - {at: 58s, run: jobs/tally.nomad, count: 2}
  - {at: 60s, operator: operator scheduler set-config -pause-eval-broker=false}
until: 80s
settle: 2m
expect:
  - {job: tally, running: 2}
require: [a node was marked down, an allocation was lost]
