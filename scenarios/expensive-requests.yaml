# Requests and a template take many seconds to compute. They must not cause an election or a missed heartbeat.
name: expensive-requests
about: >
  A step takes 500 times as long as on a real machine. A server that computed such a request on its event loop would be
  silent for longer than an election timeout, and a client that rendered the template there would be marked down.
cluster:
  servers: 3
  clients: 3
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 1s}
hosts: {step: 5us}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 15s, run: jobs/heavy-template.nomad}
  - {at: 20s, expensive: leader, answered_within: 8m}
nemeses:
  - {rate: 6/m, budget: 5, from: 15s, expensive: 1 random server, answered_within: 8m}
until: 70s
settle: 9m
expect:
  - {count_of: leader elected, is: 0, from: 15s}
  - {count_of: leader lost, is: 0, from: 15s}
  - {never: node down}
  - {job: fleet, running: 3}
  - {job: heavy-template, running: 1}
require: [a template was written]
