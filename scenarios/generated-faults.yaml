# A generated workload runs while servers, agents, disks and the network fail.
name: generated-faults
about: >
  The leader changes or a client restarts during a deployment, drain or launch. Safety is checked throughout, and
  progress is checked after the faults end.
include: parts/generated.yaml
cluster: {servers: 3}
clocks: {drift: 0.1%, offset: 1s}
workload: {with: [task_life]}
nemeses:
  - {rate: 2/m, crash: 1 random server, for: 100ms..10s, from: 25s}
  - {rate: 2/m, power_loss: leader, for: 100ms..10s, from: 25s}
  - {rate: 2/m, partition: "leader | rest", for: 1s..12s, from: 25s}
  - {rate: 2/m, partition: 30% of links of servers, for: 1s..10s, from: 25s}
  - {rate: 2/m, pause: 1 random server, for: 100ms..10s, from: 25s}
  - {rate: 1/m, disk_slow: 1 random server, by: 50ms..2s, for: 1s..10s, from: 25s}
  - {rate: 4/m, crash: 1 random client, for: 100ms..12s, from: 25s}
  - {rate: 1/m, pause: 1 random client, for: 1s..20s, from: 25s}
  - {rate: 1/m, reboot: 1 random client, for: 1s..20s, from: 25s}
  - {rate: 1/m, engine_restart: 1 random client, for: 100ms..10s, from: 25s}
  - {rate: 1/m, disk_slow: 1 random client, by: 50ms..2s, for: 1s..10s, from: 25s}
  - {rate: 1/m, disk_full: 1 random client, for: 1s..40s, from: 25s}
  - {rate: 1/m, disk_hang: 1 random client, for: 1s..40s, from: 25s}
  - {rate: 1/m, disk_read_only: 1 random server, for: 1s..20s, from: 25s}
  - {rate: 1/m, no_descriptors: 1 random client, for: 1s..20s, from: 25s}
  - {rate: 2/m, forget_connections: 1 random server, from: 25s}
  - {rate: 1/m, flaky: "1 random client | rest", largest_packet: 1400, for: 1s..30s, from: 25s}
swarm: {nemeses: 50%, faults: 1..4}
require: [an allocation was placed, a job was changed, a server restarted]
