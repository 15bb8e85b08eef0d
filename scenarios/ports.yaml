# New versions reuse the ports of old versions, on a few nodes with few ports, while tasks are slow to stop.
name: ports
about: >
  A new version cannot listen on a port that the old one still holds. The servers treat a stopped allocation's ports as
  free, so the client must delay the new allocation.
cluster: {servers: 3, clients: 3, config: {client: {min_dynamic_port: 20000, max_dynamic_port: 20011}}}
tasks:
  gateway/*: {stops_in: 10ms..4s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 6s, run: jobs/gateway.nomad}
  - {every: 4s..8s, from: 10s, to: 45s, run: jobs/gateway.nomad, memory_mb: 16..64}
  - {every: 5s..15s, from: 10s, to: 45s, chance: 50%, crash: 1 random client, for: 200ms..3s}
until: 50s
expect:
  - {job: gateway, running: 6}
  - {never: allocation failed}
require: [a task got a port of an allocation that had ended]
