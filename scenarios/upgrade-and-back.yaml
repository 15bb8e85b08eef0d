# Servers are upgraded from the first release, one at a time. The first attempt is rolled back halfway.
name: upgrade-and-back
about: >
  While some servers run an older release, the leader must not write entries that they do not understand, or their state
  would diverge permanently. A partial upgrade can therefore be rolled back, and new features wait until all servers are
  upgraded.
cluster:
  servers: 3
  clients: 3
  level: 1
  config: {failover_heartbeat_ttl: 60s, raft_snapshot_threshold: 60, raft_snapshot_interval: 5s, raft_trailing_logs: 20}
registers: {registers: 3, clients: 4}
timeline:
  - {at: 5s, run: jobs/fleet.nomad, count: 6}
  - {at: 12s, upgrade: 2 random servers, level: 0, each: 4s}
  - {at: 19s..28s, operator: job run jobs/described.nomad, exit: 1}
  - {at: 30s, upgrade: servers, level: 1, each: 2s}
  - {at: 45s, upgrade: servers, level: 0, each: 4s}
  - {at: 70s, operator: job run jobs/described.nomad, exit: 0}
nemeses:
  - {rate: 8/m, crash: 1 random server, for: 1s..3s, from: 8s, to: 41s}
  - {rate: 8/m, crash: 1 random server, for: 1s..3s, from: 46s, to: 62s}
  - {rate: 6/m, partition: "1 random server | rest", for: 1s..4s, from: 8s, to: 60s}
until: 80s
settle: 4m
expect:
  - {job: fleet, running: 6}
  - {job: described, running: 1}
require: [a server restarted, a command of a newer level was written]
