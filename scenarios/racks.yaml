# A switch fails in a cluster with four racks and two machine types. The lost allocations are rescheduled.
name: racks
about: >
  As in FoundationDB and Google's Borg, whole racks fail, not only single machines. Node classes, node pools and
  constraints limit where allocations can move.
cluster:
  servers: 3
  clients:
    - {count: 4, class: small}
    - {count: 2, class: big, machine: {cpu_mhz: 16000, cores: 16, memory_mb: 32768}, meta: {disk: fast}}
  racks: 4
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 3s, failover_heartbeat_ttl: 20s}
network: {latency: 300us..2ms, same_rack: {latency: 50us..200us}, loopback: {latency: 10us}}
timeline:
  - {at: 8s, run: jobs/big.nomad, count: 4}
  - {at: 9s, run: jobs/fleet.nomad, count: 6}
  - {at: 35s, partition: clients in rack-2 | rest, for: 25s}
until: 70s
settle: 6m
expect:
  - {job: big, running: 4}
  - {job: fleet, running: 6}
require: [a node was marked down, an allocation was placed]
