# Searches for liveness bugs. After a burst of faults, only a majority of the servers and some clients are healed.
name: mutants-core
about: >
  Healing every fault at the end hides endless split votes (hashicorp/raft cda1ee8), unelectable servers that block
  other candidates (hashicorp/raft#605, #609), and leaders that permanently cannot send or receive (consul#54,
  cockroach#104042).
cluster: {servers: 2..5, clients: 0..2, config: {num_schedulers: 1, min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 10s}}
network: {latency: 200us..20ms, loss: 0%..5%}
disks: {write: 50us..1ms, sync: 1ms..20ms}
timeline:
  - {every: 500ms..3s, from: 4s, to: 20s, run: jobs/fleet.nomad, id: "w*", count: 0..1}
  - {every: 1s..6s, from: 5s, to: 20s, chance: 50%, crash: leader, for: 200ms..4s}
  - {every: 1s..6s, from: 5s, to: 20s, chance: 50%, power_loss: 1 random server, for: 100ms..3s}
  - {every: 1s..6s, from: 5s, to: 20s, chance: 50%, partition: "a minority of servers | rest", for: 500ms..6s}
  - {every: 1s..6s, from: 5s, to: 20s, chance: 40%, partition: "leader -> rest", for: 300ms..6s}
  # The leader is cut off from its peers, but not from its clients.
  - {every: 1s..6s, from: 5s, to: 20s, chance: 40%, partition: leader | followers, for: 500ms..6s}
  - {every: 1s..6s, from: 5s, to: 20s, chance: 30%, pause: leader, for: 500ms..6s}
liveness: {clients: 50%..100%}
swarm:
  draw:
    network.latency: [1ms, 200us..20ms, "pareto(1ms, 1.5)"]
    disks.sync: [1ms, 1ms..40ms]
    clocks.drift: [0%, 0.1%]
until: 20s
settle: 2m
