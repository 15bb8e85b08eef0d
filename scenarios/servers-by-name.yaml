# Agents find their servers through DNS, which is slow, fails, and returns one address at a time. All servers are
# replaced while the clients are partitioned.
name: servers-by-name
about: >
  A server whose lookup returns only itself must retry, or no cluster forms. A client whose servers are all gone must
  resolve the name again, or it never reconnects.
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
