# A managed cluster is off for six years.
name: managed-year-off
about: >
  All certificates have expired, and the CA is due to be replaced. The cluster must come back without help.
cluster: {servers: 3, clients: 4, shape: combined, managed: 2160h, acls: true}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 12s, power_loss: all, for: 10s}
  - {at: 15s, clock: all, step: 52560h}
until: 60s
settle: 10m
expect:
  - {job: fleet, running: 3, by: 59s}
