# A server stays dead and a client's disk stays full, beside a few jobs with known defects.
name: lasting-faults
about: >
  The overview must name every fault that lasts, and the leader must announce it.
swarm:
  draw:
    cluster.tls: [false, true]
    cluster.acls: [false, true]
cluster:
  servers: 3
  clients: 3
  config:
    telemetry: {problem_interval: 15s}
workload:
  jobs: 1
  steps: 8..10
  from: 20s
  pause: 1s..4s
  rest: 10s
  types: [service]
  with: [broken_jobs]
  without: [cut, new_leader, lock, preemption]
timeline:
  - {at: 70s, power_loss: 1 random server}
  - {at: 80s, disk_full: 1 random client, for: 220s}
until: 310s
settle: 5m
