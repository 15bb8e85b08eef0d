# Searches for reads and writes that return wrong results. Terms are short, leaders are paused or partly partitioned,
# clocks drift, and clients use any server.
name: mutants-reads
about: >
  Reads go to servers that have just been elected or do not know yet that they were deposed. These cases caused stale
  reads in etcd (etcd#7331), TiKV (tikv#9239) and Consul (Jepsen 2014).
cluster: {servers: 2..5, config: {num_schedulers: 1}}
network: {latency: 200us..20ms, loss: 0%..5%, duplication: 0%..5%, reordering: 0%..10%}
disks: {write: 50us..1ms, sync: 1ms..20ms, slow: 0%..10%, slow_by: 300ms}
clocks: {drift: 1%, offset: 1s}
registers: {registers: 1..2, clients: 3..6, pause: 5ms..150ms, reads: 40%..70%, patience: 3s, from: 3s}
timeline:
  - {every: 500ms..4s, from: 4s, to: 40s, chance: 70%, pause: leader, for: 300ms..4s}
  - {every: 1s..6s, from: 4s, to: 40s, chance: 70%, partition: "leader + 1 random server | rest", for: 500ms..5s}
  - {every: 1s..6s, from: 4s, to: 40s, chance: 40%, partition: "leader -> rest", for: 300ms..3s}
  - {every: 1s..6s, from: 4s, to: 40s, chance: 40%, partition: "rest -> leader", for: 300ms..3s}
  - {every: 500ms..4s, from: 4s, to: 40s, chance: 60%, crash: leader, for: 100ms..3s}
  - {every: 500ms..4s, from: 4s, to: 40s, chance: 40%, power_loss: 1 random server, for: 100ms..3s}
  # A partitioned and briefly paused leader may still act as leader after another is elected.
  - {after: leader elected, times: 20, delay: 500ms..2s, chance: 60%, partition: "leader | rest", for: 3s..6s}
  - {after: leader elected, times: 20, delay: 1s..3s, chance: 60%, pause: leader, for: 1s..4s}
nemeses:
  # A power loss at a random time rarely tears a record: a write of several sectors must be in the disk cache.
  - {when: sync written, odds: 10%, power_loss: it, for: 20ms..200ms, budget: 40, keep_quorum: true, from: 3s, to: 40s}
swarm:
  draw:
    # With one entry in each message, a repeated message ends before the follower's log does.
    cluster.append_entries: [1, 1, 64]
until: 40s
settle: 2m
