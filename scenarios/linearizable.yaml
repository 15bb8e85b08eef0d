# Clients read, write and check-and-set three registers through any server while leaders change.
name: linearizable
about: >
  Based on the Jepsen tests of Consul and etcd, where deposed leaders served reads (etcd#7331, consul#54). Raft paper 8:
  before it answers a read, a leader must have committed in its term and exchanged heartbeats with a majority.
cluster: {servers: 5}
network: {latency: 500us..5ms, loss: 1%}
registers: {registers: 3, clients: 6, pause: 20ms..400ms, reads: 60%}
timeline:
  - {every: 8s..14s, from: 8s, to: 38s, partition: "leader + 1 random server | rest", for: 3s..6s}
  - {every: 8s..14s, from: 10s, to: 38s, pause: leader, for: 500ms..4s}
  - {every: 15s..25s, from: 12s, to: 38s, crash: leader, for: 1s..5s}
  - {every: 20s..40s, from: 15s, to: 38s, partition: "leader -> rest", for: 1s..4s}
until: 38s
settle: 60s
require:
  - a register was read
  - a register was set on its version
  - a register was not set, because its version was another
  - a leader was deposed
