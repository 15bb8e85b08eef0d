# A client restarts while or after max_run_duration ends its allocation. The run stays timed out, and is not repeated.
name: restart-after-timeout
about: A client that forgets the timeout reports killed work as complete, which the servers take for an interruption.
cluster: {servers: 1, clients: 1}
tasks:
  limited: {runs: 1h}
workload: {steps: 0}
timeline:
  - {at: 20s, run: jobs/limited-batch.nomad}
  - {at: 30s..30100ms, chance: 50%, restart: client-1}
  - {at: 45s, restart: client-1}
  - {at: 52s, operator: job eval limited, exit: 0}
  - {at: 55s, operator: job status limited, says: timed out}
until: 70s
expect:
  - {always: job limited running = 0, from: 44s}
