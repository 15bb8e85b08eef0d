# A batch job is stopped after a snapshot was saved. Once the snapshot is restored, its killed work must run again.
name: restore-killed-batch
about: >
  A client reports an allocation that it killed as complete. The restored state does not show the stop, so only the task
  events tell that the work is unfinished.
cluster: {servers: 1, clients: 2}
tasks:
  sums: {runs: 40s}
workload: {steps: 0}
timeline:
  - {at: 25s, run: jobs/sums.nomad}
  - {at: 30s, operator: operator snapshot save running.snap, exit: 0}
  - {at: 32s, stop: sums}
  - {at: 40s, operator: operator snapshot restore running.snap, exit: 0}
until: 50s
settle: 4m
require: [a saved state was restored]
