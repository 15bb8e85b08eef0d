# Searches for gossip bugs in a large pool. One member keeps leaving and rejoining, one leaves permanently, and one
# receives nothing for a minute. Gossip must be idle before and after the faults.
name: mutants-pool
about: >
  Covers leave intents that circulate forever (serf#606), leaves with an older Lamport time than the preceding join
  (serf#510), and servers that receive nothing and mark the others as failed (Lifeguard, arXiv 1707.00788). Each needs a
  large pool and a quiet period.
cluster:
  servers: 6..8
  clients: 0
network: {latency: 200us..5ms}
disks: {write: 50us..1ms, sync: 1ms..10ms}
timeline:
  - {every: 6s..20s, from: 10s, to: 60s, chance: 50%, leave: server-3, for: 3s..6s}
  - {every: 10s..30s, from: 10s, to: 60s, chance: 30%, crash: server-3, for: 100ms..5s}
  - {every: 10s..30s, from: 10s, to: 60s, chance: 30%, leave: 1 random server, for: 3s..10s}
  - {at: 65s..75s, chance: 60%, leave: server-2}
  - {at: 170s..200s, chance: 60%, partition: "server-1 | rest", for: 50s..110s}
  - {at: 170s..200s, chance: 30%, crash: server-4, for: 2s..60s}
until: 320s
settle: 2m
