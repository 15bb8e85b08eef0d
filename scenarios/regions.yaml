# The link between two federated regions is cut, and each region continues independently.
name: regions
about: >
  nomad#3600, #5874: requests to all regions, even for a server list, hung when one region was down. Each region has its
  own leader, scheduler and clients. Only gossip and forwarded requests cross regions, and a request to an unreachable
  region fails immediately.
cluster:
  servers: [{count: 3, region: eu}, {count: 3, region: us}]
  clients: [{count: 4, region: eu}, {count: 3, region: us}]
  region: eu
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 20s}
network: {latency: 200us..1ms, loopback: {latency: 10us}, between_regions: {latency: 40ms..60ms, loss: 0.5%}}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 8}
  - {at: 10s, run: jobs/fleet.nomad, id: overseas, count: 5, region: us}
  # The request is forwarded to the servers of region us.
  - {at: 25s, operator: job status -region us overseas, "on": server-1, exit: 0}
  - {at: 30s, partition: servers in eu + clients in eu | rest, for: 90s}
  - {at: 45s, operator: server members, "on": server-2, exit: 1}                      # leader of region us is unknown
  - {at: 50s, operator: job status -region us overseas, "on": server-1, exit: 1}      # the region is unreachable
  - {at: 55s, crash: leader in us, for: 8s}
  - {at: 60s, crash: 1 random client in us, for: 25s}
  - {at: 70s, crash: leader, for: 8s}                                               # This is the leader of region eu.
  - {at: 150s, operator: job status -region eu fleet, "on": servers in us, exit: 0}
until: 170s
settle: 6m
expect:
  - {job: fleet, running: 8}
  - {job: overseas, region: us, running: 5}
  - {always: leaders in eu <= 2 and leaders in us <= 2}
  - {at_the_end: nodes ready in eu = 4 and nodes ready in us = 3 and servers alive in us = 6}
require: [a leader died, a node was marked down]
