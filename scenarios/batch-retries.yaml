# Batch tasks fail 30% of the time, and a client and the leader crash. Each instance that succeeds is counted once.
name: batch-retries
about: >
  nomad#2419, #1269: batch jobs ran too many or too few instances. An instance that was lost and rerun counts once.
cluster: {servers: 3, clients: 4}
tasks: {tally: {runs: 3s..8s, fails: 30%}}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/tally.nomad}
  - {at: 12s, crash: 1 random client, for: 4s}
  - {at: 16s, crash: leader, for: 3s}
until: 40s
settle: 10m
expect:
  - {always: job tally live <= 5}
  - {at_the_end: job tally live = 0 and job tally running = 0}
require: [an allocation completed, a leader died]
