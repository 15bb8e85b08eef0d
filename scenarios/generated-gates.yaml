# Generated jobs wait for dependencies, slots and a queue while servers and clients fail.
name: generated-gates
about: >
  A new leader must find the same slots taken and the same order in each line. No job may start early, and each must
  start once it can.
include: generated-faults.yaml
cluster:
  clients:
    - {count: 2}
    - {count: 1, pool: night}
workload: {jobs: 3..4, steps: 20..30, pause: 1s..8s, with: [gates]}
require: [a dependency was met, a dependency failed, a dispatch got a slot, a queue released a job]
