# An operator joins a server from another cluster by mistake. Neither cluster may lose data.
name: joined-clusters
about: >
  The general case of nomad#14429: gossip joined two clusters with the same region name, and the one with the shorter
  log lost all its data. A log belongs to the cluster that created it.
cluster:
  servers: [{count: 3}, {count: 1, region: stray, region_name: global}]
  clients: 3
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  # These jobs make the Raft log of the stray server longer.
  - {every: 300ms, from: 6s, to: 18s, run: jobs/fleet.nomad, id: "payroll*", count: 0, region: stray}
  - {every: 2s, from: 10s, to: 18s, crash: server-4, for: 100ms}                                        # Each crash raises the term.
  - {at: 22s, operator: server join 10.0.0.4, "on": server-1}
  - {every: 5s..9s, from: 24s, to: 50s, crash: leader, for: 1s..3s}
  - {at: 35s, power_loss: server-4, for: 2s}
until: 55s
settle: 4m
expect:
  - {job: fleet, running: 6}
  - {always: voters <= 3}
require: [a leader died, a server met one of another cluster]
