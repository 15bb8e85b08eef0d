# Generated services have standbys, an instance on each node, a full cluster or instances that stay failed.
name: generated-shapes
about: >
  In these shapes a job is its own obstacle. Drains, updates, restarts and lower counts must keep to its budget, and
  must not wait for what cannot come.
include: parts/generated.yaml
workload:
  jobs: 1..2
  steps: 14..24
  types: [service]
  with: [shapes, corrections, health, templates, rolling_restarts]
  without: [stop, purge, lock]
visitors:
  files: {service: "gen-*", via: template}
nemeses:
  - {rate: 1/m, chance: 30%, crash: 1 random client, for: 100ms..5s, from: 25s, to: 100s}
require: [an instance was unlisted before its stop signal]
