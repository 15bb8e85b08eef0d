# Clients are suspended for longer than their heartbeat TTL, as laptops are, and then resume.
name: sleeping-clients
about: >
  nomad#3595 (host sleep), nomad#2574: nodes were marked down while their tasks kept running. When they resume, replaced
  allocations must stop and the others must keep running.
cluster:
  servers: 3
  clients: 6
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 30s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 12}
  - {at: 35s, pause: 2 random clients, for: 25s}    # a client may take half a minute to register
  - {at: 65s, pause: 1 random client, for: 2s}
until: 75s
settle: 6m
expect:
  - {job: fleet, running: 12}
  - {eventually: node down, within: 25s, from: 35s}
require: [a node was marked down, a lost allocation was replaced, a node came back up after it was marked down]
