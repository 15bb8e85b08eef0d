# A third of the clients are partitioned past their heartbeat TTL and reconnect after their allocations were replaced.
name: clients-cut-off
about: >
  nomad#12680, #16609, #24165: after a reconnect, both the old allocation and its replacement kept running, or the wrong
  one was stopped. nomad#10953 describes edge sites with unstable links.
cluster:
  servers: 3
  clients: 6
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 30s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 12}
  - {at: 35s, partition: 2 random clients | rest, for: 30s}
  - {at: 45s, crash: leader, for: 5s}
until: 75s
settle: 6m
expect:
  - {job: fleet, running: 12}
require: [a node was marked down, an allocation was lost, a lost allocation was replaced]
