# Servers, then clients, are restarted one at a time with new settings. No allocation is affected.
name: rolling-upgrade
about: >
  Follows the usual upgrade procedure. nomad#3035, #2453, #5908: a server reboot or a leader change restarted or moved
  unrelated tasks.
cluster:
  servers: 3
  clients: 4
  config: {failover_heartbeat_ttl: 60s}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 8}
  - {at: 15s, upgrade: followers, config: {raft_multiplier: 2, heartbeat_grace: 15s}, each: 8s}
  - {at: 35s, upgrade: leader, config: {raft_multiplier: 2, heartbeat_grace: 15s}}
  - {at: 45s, upgrade: clients, config: {max_kill_timeout: 10s}, each: 2s}
until: 60s
settle: 6m
expect:
  - {job: fleet, running: 8}
  - {never: allocation lost}
  - {never: node down}
  - {always: job fleet live = 8, from: 15s}
require: [a server restarted, a restarted client looked for its tasks]
