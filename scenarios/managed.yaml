# Machines join and leave a managed cluster, and its CA is replaced, under faults.
name: managed
about: >
  Certificates live for a minute, so machines that are away miss renewals and whole CAs. No spent token or revoked key
  may get in, also after a restore, and every other machine must return.
cluster: {servers: 3..5, clients: 3, managed: 1m, acls: true}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
nemeses:
  - {rate: 2/m, crash: 1 random server, for: 100ms..20s, from: 12s}
  - {rate: 1/m, power_loss: 1 random server, for: 1s..90s, from: 12s}
  - {rate: 1/m, power_loss: 1 random client, for: 1s..2m, from: 12s}
  - {rate: 1/m, partition: leader | rest, for: 1s..30s, from: 12s}
  - {rate: 1/m, pause: 1 random server, for: 1s..20s, from: 12s}
  - {rate: 1/m, disk_full: 1 random client, for: 1s..90s, from: 12s}
  - {rate: 0.5/m, disk_full: 1 random server, for: 1s..20s, from: 12s}
  - {rate: 0.5/m, disk_hang: 1 random server, for: 1s..20s, from: 12s}
  - {rate: 0.5/m, forget_connections: leader, from: 12s}
  - {rate: 0.5/m, clock: 1 random server, step: -2h..2h, for: 20s, from: 12s}
until: 3m
settle: 10m
