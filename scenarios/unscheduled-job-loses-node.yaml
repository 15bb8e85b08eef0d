# A machine dies while its job is not scheduled. Here the broker is paused; a job that an import holds is treated alike.
name: unscheduled-job-loses-node
about: Nothing marks the allocation as unknown, but its disconnected node still goes down when lost_after is over.
cluster: {servers: 1, clients: 1}
tasks:
  render: {runs: 1h}
timeline:
  - {at: 20s, run: jobs/patient-batch.nomad}
  - {at: 30s, operator: operator scheduler set-config -pause-eval-broker=true, exit: 0}
  - {at: 40s, power_loss: client-1, for: 100s}
  - {at: 72s, operator: node status, says: disconnected}
  - {at: 110s, operator: node status, says: down}
  - {at: 120s, operator: operator scheduler set-config -pause-eval-broker=false, exit: 0}
until: 170s
expect:
  - {at_the_end: job render running = 1}
require: [a node was marked down]
