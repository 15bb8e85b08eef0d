# Clients disappear: by a crash of the agent, which leaves its tasks running, and by loss of power, which does not.
name: client-loss
about: Lost nodes, replaced work, and clients that come back with what they still run (nomad#24165, nomad#16609).
cluster:
  servers: 3
  clients: 12
  config: {failover_heartbeat_ttl: 60s}
network: {latency: 200us..2ms}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 24}
  - {at: 40s, power_loss: 2 random clients}
  - {at: 50s, crash: 2 random clients, for: 5s}
  - {at: 60s, crash: 2 random clients, for: 60s}
  - {at: 150s, start: down}
until: 170s
settle: 2m
expect:
  - {job: fleet, running: 24}
require: [a node was marked down, a lost allocation was replaced]
