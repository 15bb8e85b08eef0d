# Searches for scheduler, plan and client bugs, with many jobs, little capacity and clients that fail often.
name: mutants-jobs
about: >
  Covers conflicting plans on full nodes (nomad#13064), blocked evaluations that are never unblocked (nomad#1199),
  clients that return after being marked down (nomad#16609, #24165), and leader changes in between (nomad#3840).
cluster:
  servers: 1..3
  clients: 2..5
  machine: {cpu_mhz: 30000, cores: 2, memory_mb: 500..1100, disk_mb: 50000}
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s, failover_heartbeat_ttl: 8s, num_schedulers: 4}
network: {latency: 200us..10ms, loss: 0%..5%}
disks: {write: 50us..500us, sync: 500us..8ms}
clocks: {drift: 0.1%, offset: 1s}
tasks:
  w*: {starts_in: 0s..2s}
  b*: {runs: 300ms..8s}
timeline:
  - {every: 200ms..3s, from: 4s, to: 60s, run: jobs/fleet.nomad, id: "w*", count: 1..4}
  - {every: 1s..6s, from: 5s, to: 60s, chance: 70%, run: jobs/tally.nomad, id: "b*", count: 1..4, memory_mb: 100..400}
  - {every: 2s..9s, from: 8s, to: 60s, chance: 60%, run: jobs/fleet.nomad, id: same, count: 0..6}
  - {every: 2s..9s, from: 8s, to: 60s, chance: 60%, stop: same}
  - {every: 3s..9s, from: 10s, to: 60s, chance: 60%, stop: w1}
  - {every: 3s..9s, from: 10s, to: 60s, chance: 50%, stop: w2}
  - {every: 3s..12s, from: 8s, to: 60s, chance: 60%, power_loss: 1..2 random clients, for: 500ms..15s}
  - {every: 3s..12s, from: 8s, to: 60s, chance: 50%, partition: "1..2 random clients | rest", for: 2s..20s}
  # The client returns as a new node. Allocations on the old node do not run, including any placed before it is marked
  # down.
  - {every: 5s..15s, from: 8s, to: 60s, chance: 40%, reformat: 1 random client, for: 1s..8s}
  - {every: 5s..15s, from: 8s, to: 60s, chance: 30%, pause: 1 random client, for: 2s..15s}
  # The follower forwards old client updates long after other servers have received newer ones.
  - {every: 8s..20s, from: 8s, to: 60s, chance: 40%, pause: 1 random follower, for: 11s..20s}
  - {every: 5s..20s, from: 8s, to: 60s, chance: 40%, crash: leader, for: 500ms..5s}
  - {every: 5s..20s, from: 8s, to: 60s, chance: 30%, partition: "leader | rest", for: 2s..10s}
swarm:
  draw:
    hosts.compute: [100us..5ms, 5ms..500ms, 50ms..2s]
    cluster.machine.memory_mb: [500..1100, 500..1100, 6000]  # Memory is either scarce or enough for every job.
until: 60s
settle: 3m
