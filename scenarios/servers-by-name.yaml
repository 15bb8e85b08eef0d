# Agents know their servers by a name only, whose lookups are slow, fail, and give one address at a time. All servers are replaced while the clients are cut off.
name: servers-by-name
about: >
  A server that has found only itself must look again, or no cluster forms. A client whose servers are all gone must look
  the name up again, or it never comes back.
cluster:
  servers: 3
  spares: 3
  clients: 3
  dns: {addresses: 1, fails: 10%, takes: 1ms..500ms}
  config: {retry_interval: 2s}
timeline:
  - {at: 60s, run: jobs/fleet.nomad, count: 3}
  - {at: 70s, partition: clients | servers + spares, for: 200s}
  - {at: 80s, replace: server-1}
  - {at: 140s, replace: server-2}
  - {at: 200s, replace: server-3}
until: 280s
settle: 6m
expect:
  - {job: fleet, running: 3}
  - {at_the_end: nodes ready = 3 and voters = 3}
require: [a dead server was cleaned up, a node came back up after it was marked down]
