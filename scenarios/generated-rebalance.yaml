# Generated services are rebalanced after drains, outages and new affinities.
name: generated-rebalance
about: >
  A rebalance moves only groups that are well, so this workload leaves out most steps that stop or break jobs. Each move
  must go to its planned node, at the pace of the group's migrate block.
include: parts/generated.yaml
workload:
  jobs: 2..3
  steps: 30..40
  pause: 1s..6s
  types: [service]
  with: [corrections, handovers, rebalance]
  without: [pause, fail, revert, stop, purge, exclude, lock, end_task, leave, purge_node, evaluate]
require: [a rebalance moved an allocation]
