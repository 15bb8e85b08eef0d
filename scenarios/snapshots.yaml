# Snapshots are taken every few entries, in small chunks and with no trailing log. Followers that were down, lost their
# last writes or were partitioned catch up from snapshots while writes continue.
name: snapshots
about: >
  consul#9609, raft#212, dgraph#3367: followers never finished installing a snapshot, logs were compacted before their
  snapshot was on disk (braft 461), and a partial snapshot destroyed the state.
cluster:
  servers: 5
  clients: 30
  config:
    raft_snapshot_threshold: 3
    raft_snapshot_interval: 200ms
    raft_trailing_logs: 2
network: {latency: 200us..5ms, loss: 1%, duplication: 1%, reordering: 2%}
disks: {sync: 200us..4ms, slow: 1%, slow_by: 50ms}
clocks: {drift: 0.01%, offset: 500ms}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 60}
  - {at: 20s, crash: 2 random servers, for: 30s}
  - {at: 30s, run: jobs/tally.nomad}
  - {at: 55s, power_loss: 1 random server, for: 10s}
  - {at: 70s, partition: "leader + 1 random server | rest", for: 20s}
  - {at: 80s, crash: 5 random clients, for: 20s}
  - {at: 100s, power_loss: leader, for: 20s}
  - {at: 103s, power_loss: 1 random follower, for: 15s}
  - {at: 130s, heal: network}
  - {at: 132s, start: down}
tasks:
  tally: {runs: 10s..20s}
until: 150s
settle: 2m
expect:
  - {job: fleet, running: 60}
