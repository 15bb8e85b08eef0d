# Unhealthy tasks are restarted in place while their clients are partitioned or have just recovered.
name: failing-checks
about: >
  A client restarts unhealthy tasks without the servers. Only check results from the task's current run count, not
  results from the previous run or checks that have not run yet.
cluster: {servers: 3, clients: 4}
tasks:
  clinic: {turns_unhealthy: 60%, unhealthy_after: 1s..25s, starts_in: 0s..2s, stops_in: 10ms..2s}
timeline:
  - {at: 8s, run: jobs/clinic.nomad}
  - {at: 25s, partition: 2 random clients | rest, for: 40s}
  - {every: 8s..20s, from: 20s, to: 100s, crash: 1 random client, for: 500ms..5s}
  - {every: 30s..50s, from: 40s, to: 100s, crash: leader, for: 500ms..5s}
until: 110s
settle: 6m
require: [a task was started again because of its checks, a restarted client looked for its tasks]
