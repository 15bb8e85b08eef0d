# Releases wait for their migrations, launches for other launches, and children for a slot, while servers and clients fail.
name: generated-waiting
about: >
  Operators scale, revert, stop and replace a service whose update waits. They retry, purge and reschedule children,
  and put jobs in line that fit no node. No process may start before its turn, and no accepted update may be lost.
include: generated-faults.yaml
cluster:
  clients:
    - {count: 2}
    - {count: 1, pool: night}
workload: {jobs: 1, steps: 25..35, pause: 1s..8s, with: [waiting], without: [start, lock, relabel, preemption]}
require:
  - a run with matching metadata met a dependency
  - a later version of a service was admitted
  - a launch met the dependency of another
  - a handler was not needed
  - a child gave its slot back
