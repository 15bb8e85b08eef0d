# Jobs wait for each other while an operator restores a snapshot.
name: generated-waiting-restores
about: >
  A restore brings back waits that have since ended. Each must end again in the right order, and no launch is repeated.
include: generated-restores.yaml
cluster:
  clients:
    - {count: 2}
    - {count: 1, pool: night}
workload: {jobs: 1, steps: 25..35, pause: 1s..8s, with: [waiting], without: [start, lock, relabel, preemption]}
require: [a run with matching metadata met a dependency]
