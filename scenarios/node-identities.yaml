# Node identities expire and root keys rotate during crashes and partitions. Returning clients get valid identities.
name: node-identities
about: >
  Nomad 1.11 and later sign an identity for each client. A client must not be locked out if its identity expires, or the
  signing key is removed, while it cannot reach the servers.
cluster:
  servers: 3
  clients: [{count: 4, pool: edge}, {count: 2}]
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 20s, root_key_gc_interval: 2s, root_key_rotation_threshold: 40s, root_key_gc_threshold: 1s}
timeline:
  - {at: 6s, operator: "node pool apply pools/edge.nomad.hcl", may_fail: true}
  - {at: 10s, run: jobs/hello.nomad, count: 4}
  - {every: 15s..25s, from: 20s, to: 100s, operator: "operator root keyring rotate -now", may_fail: true}
  - {every: 20s..30s, from: 25s, to: 90s, partition: 2 random clients | rest, for: 5s..25s}
  - {every: 25s..35s, from: 30s, to: 90s, crash: leader, for: 1s..5s}
  - {every: 20s..30s, from: 35s, to: 90s, crash: 1 random client, for: 1s..5s}
until: 110s
settle: 6m
expect:
  - {job: hello, running: 4}
require: [a node's identity was renewed]
