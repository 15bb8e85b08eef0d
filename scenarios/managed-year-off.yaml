# A managed cluster is off for six years.
name: managed-year-off
about: >
  All certificates have expired, and the CA is due to be replaced. The cluster must come back without help.
cluster: {servers: 3, clients: 4, shape: combined, managed: 1000h, acls: true}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 12s, power_loss: clients, for: 10s}
  - {every: 100ms, from: 13s, to: 18300ms, clock: clients, step: 1000h}
until: 60s
settle: 10m
expect:
  - {job: fleet, running: 3}
