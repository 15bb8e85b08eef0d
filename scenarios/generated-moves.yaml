# The state is imported in the middle of a generated workload, while some machines stay behind and agents crash.
name: generated-moves
about: >
  Imported allocations wait for their machines (ARRIVAL), whatever operators do and whoever leads. Machines arrive in any
  order, late or never, or are given up.
include: parts/generated.yaml
workload: {steps: 16..32, pause: 1s..7s, with: [corrections, moves]}
nemeses:
  - {rate: 2/m, crash: 1 random server, for: 100ms..10s, from: 25s}
  - {rate: 2/m, power_loss: leader, for: 100ms..10s, from: 25s}
  - {rate: 3/m, crash: 1 random client, for: 100ms..12s, from: 25s}
swarm: {nemeses: 50%}
require: [an allocation was placed, a saved state was restored]
