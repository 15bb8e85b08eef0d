# Generated jobs with known defects run beside ordinary ones, while nodes fail.
name: generated-diagnosis
about: >
  The servers' diagnosis must name the defect of each broken job, group what has one cause, and never call a job
  healthy that does not serve.
include: parts/shapes.yaml
# On a single machine, a drain would give every job a second, real problem.
swarm: {draw: {cluster.shape: [separate, combined]}}
cluster:
  servers: 1
  clients: [{count: 2..3, datacenter: dc1}, {count: 0..1, datacenter: dc2}]
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 15s, num_schedulers: 2}
network: {latency: 200us..5ms}
workload:
  jobs: 1
  steps: 20..30
  from: 70s
  pause: 1s..10s
  rest: 10s
  types: [service, system]
  with: [broken_jobs, health]
  # The deadlines of the rule start again after each of these, on all nodes.
  without: [cut, new_leader, lock, preemption]
timeline:
  - {at: 240s, power_loss: 2 random clients}
until: 275s
settle: 5m
