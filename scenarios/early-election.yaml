# A new leader is elected while the old leader's lease still lasts. Default reads must stay linearizable.
name: early-election
about: >
  One follower is cut off from the leader and keeps asking for votes. The other restarts, has forgotten its last contact
  with the leader, and votes at once.
cluster: {servers: 3}
network: {latency: 200us..2ms}
registers: {registers: 1, clients: 6, pause: 20ms..100ms, reads: 70%, stale: 0%, conditional: 0%, patience: 50ms, from: 10s}
timeline:
  - {every: 6s, from: 7s, to: 20s, partition: "leader | 1 random follower", for: 4s}
  - {every: 6s, from: 10s, to: 23s, partition: "leader | rest", for: 1s}
  - {every: 6s, from: 10s, to: 23s, crash: 1 random follower, for: 10ms}
until: 24s
require: [a register was read]
