# Searches for bugs in small, overloaded clusters whose size, faults and limits vary with the seed (swarm testing).
# Injected bugs (simulator/mutants) must cause a failure within 200 seeds. Without them, every seed must pass.
name: mutants
about: >
  Targeted faults find bugs that uniformly random faults miss. Power fails during writes to slow disks, faults target
  the leader, and even cluster sizes are as likely as odd ones.
cluster:
  servers: 2..5
  clients: 1..3
  machine: {cpu_mhz: 3000, cores: 2, memory_mb: 1100, disk_mb: 50000}
  config: {failover_heartbeat_ttl: 20s, num_schedulers: 4}
network: {latency: 200us..20ms, loss: 0%..10%, duplication: 0%..5%, reordering: 0%..10%}
disks: {write: 50us..1ms, sync: 1ms..40ms, slow: 0%..20%, slow_by: 300ms}
clocks: {drift: 0.1%, offset: 1s}
timeline:
  - {every: 100ms..900ms, from: 4s, to: 40s, run: jobs/fleet.nomad, id: "w*", count: 1..3}
  - {every: 300ms..3s, from: 6s, to: 40s, chance: 70%, power_loss: leader, for: 200ms..4s}
  - {every: 300ms..3s, from: 5s, to: 40s, chance: 70%, power_loss: 1 random server, for: 100ms..3s}
  - {every: 500ms..4s, from: 5s, to: 40s, chance: 50%, crash: 1..2 random servers, for: 100ms..2s}
  - {every: 1s..6s, from: 5s, to: 40s, chance: 60%, partition: "a minority of servers | rest", for: 500ms..5s}
  - {every: 1s..6s, from: 5s, to: 40s, chance: 50%, partition: "leader + 1 random server | rest", for: 500ms..5s}
  - {every: 1s..5s, from: 5s, to: 40s, chance: 40%, partition: "leader -> rest", for: 300ms..3s}
  - {every: 2s..8s, from: 5s, to: 40s, chance: 30%, pause: leader, for: 500ms..4s}
nemeses:
  - {when: log cut, odds: 40%, power_loss: it, delay: 0s..20ms, for: 100ms..2s, budget: 4, from: 4s, to: 40s}
swarm:
  draw:
    network.latency: [1ms, 200us..20ms, 200us..20ms, "pareto(1ms, 1.5)"]
    disks.sync: [1ms, 1ms..40ms, 1ms..40ms]
    clocks.drift: [0%, 0.1%]
    cluster.append_entries: [1, 2, 64]
    cluster.append_bytes: [1, 2KiB, 1MiB]
until: 40s
settle: 2m
