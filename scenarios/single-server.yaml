# A cluster has one server, so every acknowledged entry depends on one disk.
name: single-server
about: >
  etcd#14370: a one-node cluster acknowledged writes before they were on its disk. nomad#19553: a single server must
  elect itself after each restart.
cluster: {servers: 1, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {every: 4s..7s, from: 12s, to: 35s, power_loss: server-1, for: 500ms..2s}
  - {every: 3s..5s, from: 10s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
until: 40s
settle: 6m
expect:
  - {job: fleet, running: 4}
  - {never: leaders > 1}
require: [a single server decided, a server restarted, a leader died]
