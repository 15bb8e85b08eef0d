# An operator runs one-off commands beside a job, also while the leader and the client restart.
name: one-off-commands
about: Each command gets an allocation of its own, which ends with it. The job's own tasks are never touched.
cluster: {servers: 3, clients: 1}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 56s, operator: var put nomad/jobs/drivers colour=red, exit: 0}
  - {at: 58s, run: jobs/each-driver.nomad}
  - {at: 70s, operator: job exec -task docker drivers echo from a container, says: from a container}
  - {at: 75s, operator: job exec -task exec drivers sh -c 'echo from a process; exit 3', exit: 3, says: from a process}
  - {at: 80s, operator: job exec -task qemu drivers true, exit: 1, says: is not supported}
  - {at: 90s, operator: job exec -task raw_exec drivers sleep 20, exit: 0}
  - {at: 120s, operator: job exec -task docker drivers sleep 1000, exit: 1}
  - {at: 130s, restart: client-1}
  - {at: 160s, restart: leader}
  - {at: 200s, operator: job status drivers/exec-, exit: 1, says: No job}
until: 210s
expect:
  - {always: tasks running = 6, from: 100s, to: 105s}
  - {always: tasks running = 5, from: 190s}
  - {never: allocation failed}
