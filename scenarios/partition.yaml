# The leader is partitioned with a minority while machines crash, restart and leave. The majority must elect a new
# leader and keep the job running. The minority must not commit or acknowledge writes. All servers must agree after the
# partition heals.
name: partition
about: >
  Based on outage reports for etcd and Consul (Raft thesis 9.6; consul#54): a server in the minority keeps acting as
  leader, with churn on both sides of the partition.
cluster:
  servers: 5
  clients: 120
  machine: {cpu_mhz: 4000, cores: 4, memory_mb: 8192, disk_mb: 100000}
  tls: true
  acls: true
network: {latency: 200us..2ms, loss: 0.5%, duplication: 0.5%, reordering: 1%}
disks: {sync: 200us..4ms, slow: 1%, slow_by: 50ms}
clocks: {drift: 0.01%, offset: 500ms}
timeline:
  - {at: 15s, run: jobs/fleet.nomad, count: 180}
  - {at: 45s, crash: 5 random clients, for: 60s..90s}
  - {at: 60s, partition: "leader + 1 random server + 20 random clients | rest", for: 60s}
  - {at: 75s, run: jobs/tally.nomad}
  - {at: 90s, crash: 1 random client}
  - {at: 130s, crash: 1 random follower, for: 20s}
  - {at: 150s, leave: 1 random follower, for: 60s}
  - {at: 160s, leave: 3 random clients}
  - {at: 180s, power_loss: leader, for: 15s}
  - {at: 200s, power_loss: 3 random clients, for: 30s}
  - {at: 240s, partition: "leader -> rest", for: 10s}
  - {at: 260s, pause: 1 random follower, for: 5s}
  - {at: 280s, heal: network}
  - {at: 285s, start: down}
tasks:
  tally: {runs: 20s..60s}
until: 6m
settle: 3m
expect:
  - {job: fleet, running: 180}
  - {job: tally, complete: 5}
require: [a leader was deposed, a node was marked down, a lost allocation was replaced]
