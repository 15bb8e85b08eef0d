# A managed cluster loses all servers, one is restored, and the other two return with their old state.
name: managed-restored
about: >
  The two old servers are a majority of the first generation. They must stop when they meet the second, and vote again
  after `cluster rejoin`.
cluster: {servers: 3, clients: 4, shape: combined, managed: 1000h}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 50s, power_loss: servers, for: 30s}
  - {at: 55s, cluster_restore: server-1, reinstalled: true}
until: 130s
settle: 10m
expect:
  - {job: fleet, running: 3}
require:
  - a cluster was restored from a backup
  - a server met a newer generation
  - a superseded server rejoined
