# Searches for bugs that disrupt healthy servers. One server repeatedly fails and returns in a stable cluster.
name: mutants-calm
about: >
  Some bugs are hidden when everything fails at once: a rejoining server that deposes a healthy leader (the Cloudflare
  outage of November 2020, Raft thesis 9.6), gossip that never reaps or readmits a member, and leave messages that
  circulate forever. Here a majority is stable, and the other servers must not disrupt it.
cluster:
  servers: 3..5
  spares: 0..1
  clients: 0..2
  machine: {cpu_mhz: 3000, cores: 2, memory_mb: 1100, disk_mb: 50000}
  config: {failover_heartbeat_ttl: 20s}
network: {latency: 200us..5ms, loss: 0%..2%}
disks: {write: 50us..1ms, sync: 1ms..10ms}
timeline:
  - {every: 1s..9s, from: 4s, to: 100s, run: jobs/fleet.nomad, id: "w*", count: 0..1}
  - {every: 15s..45s, from: 40s, to: 150s, chance: 60%, partition: "server-1 | rest", for: 3s..12s}
  - {every: 20s..50s, from: 40s, to: 150s, chance: 40%, crash: server-2, for: 2s..9s}
  - {every: 20s..50s, from: 40s, to: 150s, chance: 40%, pause: server-2, for: 2s..9s}
  - {at: 30s..60s, times: 1..2, chance: 50%, leave: server-3, for: 5s..25s}
  - {every: 30s..90s, from: 40s, to: 150s, chance: 30%, partition: "server-1 -> rest", for: 3s..20s}
  - {at: 60s..90s, chance: 30%, crash: 1 random client, for: 5s..60s}
  # The server is marked as failed during the partition and returns before it is made a voter again.
  - {every: 40s..80s, from: 50s, to: 150s, chance: 40%, partition: "server-1 | rest", for: 20s..25s}
  - {every: 10s..30s, from: 60s, to: 150s, chance: 40%, operator: server force-leave server-1.global, "on": server-3}
  # The server is removed while it is running, so its log is up to date.
  - {every: 20s..60s, from: 50s, to: 150s, chance: 40%, operator: operator raft remove-peer -peer-address=10.0.0.3:4647, may_fail: true}
  # A new server starts as a non-voter and must not be given leadership. With three servers, the spare is the fourth.
  - {at: 40s..120s, chance: 60%, join: spares}
  - {every: 5s..15s, from: 45s, to: 130s, chance: 30%, operator: operator raft transfer-leadership -peer-address=10.0.0.5:4647, may_fail: true}
  - {at: 40s..130s, chance: 40%, partition: star of servers, for: 60s..100s}
  - {at: 45s..150s, times: 1..2, chance: 40%, crash: leader, for: 1s..5s}
  # The target is a voter, which should become leader soon and stay leader.
  - {every: 15s..45s, from: 45s, to: 150s, chance: 50%, operator: operator raft transfer-leadership -peer-address=10.0.0.2:4647, may_fail: true}
  # Most later transfers overlap with a fault, so one happens before the faults begin.
  - {at: 25s..28s, operator: operator raft transfer-leadership -peer-address=10.0.0.2:4647, may_fail: true}
until: 250s
settle: 6m
