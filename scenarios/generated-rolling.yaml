# Generated jobs restart in turns and are rebalanced, among all other operator actions.
name: generated-rolling
about: >
  Rolling restarts and rebalances meet updates, drains, failing checks and lost nodes. Each must keep to the group's
  budget, and must finish or halt for a reason.
include: parts/generated.yaml
workload: {steps: 14..24, types: [service, system], with: [corrections, health, handovers, templates, rolling_restarts, rebalance]}
visitors:
  files: {service: "gen-*", via: template}
nemeses:
  - {rate: 1/m, crash: 1 random client, for: 100ms..5s, from: 25s}
require: [an allocation got its turn to restart]
