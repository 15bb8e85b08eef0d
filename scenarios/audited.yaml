# Generated jobs and commands go to servers with an enforced audit log, whose disks and power fail.
name: audited
about: >
  A write must have a durable record before it takes effect. A full disk refuses requests, but stops no task.
cluster:
  servers: 3
  clients: 3
  acls: true
  config:
    audit: {enabled: true}
workload: {steps: 20}
nemeses:
  - {rate: 2/m, power_loss: 1 random server, for: 1s..10s, from: 8s}
  - {rate: 2/m, disk_full: 1 random server, for: 1s..15s, from: 8s}
  - {rate: 1/m, disk_hang: 1 random server, for: 1s..20s, from: 8s}
until: 3m
settle: 30m
