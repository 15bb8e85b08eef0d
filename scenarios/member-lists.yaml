# Leadership is handed over and a peer is removed by hand. Then a dead server is forced to leave while another server is cut off.
name: member-lists
about: >
  A server that misses the gossip about a forced leave learns of it from the next exchange of states. A change of the gossip
  keys survives a restart, and a server that has left can return with the keys that it has stored.
cluster:
  servers: 3
  config: {encrypt: MDEyMzQ1Njc4OWFiY2RlZg==, rejoin_after_leave: true}
timeline:
  - {at: 8s, operator: operator gossip keyring use ZmVkY2JhOTg3NjU0MzIxMA==, exit: 1}
  - {at: 9s, operator: operator gossip keyring install ZmVkY2JhOTg3NjU0MzIxMA==}
  - {at: 9s, operator: operator autopilot set-config -max-trailing-logs=300 -server-stabilization-time=2s}
  - {at: 10s, operator: operator raft transfer-leadership -peer-address=10.0.0.2:4647, may_fail: true}  # it may lead already
  - {at: 12s, operator: operator raft transfer-leadership -peer-address=10.0.0.1:4647, exit: 0}
  - {at: 13s, operator: operator api /v1/status/leader, says: 10.0.0.1}
  - {at: 13s, operator: operator autopilot get-config, matches: ['MaxTrailingLogs += 300', 'ServerStabilizationTime += 2s']}
  - {at: 14s, operator: operator gossip keyring use ZmVkY2JhOTg3NjU0MzIxMA==}
  - {at: 15s, operator: "operator api /v1/agent/keyring/list?relay-factor=1", says: ['MA==":3', 'Zg==":3']}
  - {at: 16s, operator: operator gossip keyring remove MDEyMzQ1Njc4OWFiY2RlZg==}
  - {at: 18s, operator: operator autopilot health, matches: ['Healthy: +true', 'FailureTolerance: +1']}
  - {at: 19s..20s, crash: server-3}
  - {at: 26s, operator: operator autopilot health, exit: 1}
  - {at: 26s, operator: operator api /v1/status/peers, says: 10.0.0.3}
  - {at: 27s, operator: operator raft remove-peer -peer-address=10.0.0.3:4647}
  - {at: 29s..60s, operator: operator api /v1/status/peers, omits: 10.0.0.3}
  - {at: 89s, on: server-2, operator: server members, matches: 'server-3.* failed'}
  - {at: 90s, partition: server-1 | server-2, for: 4s}
  - {at: 90100ms, on: server-1, operator: server force-leave server-3.global}
  - {at: 160s, on: server-2, operator: server members, matches: 'server-3.* left'}
  - {at: 161s, on: server-1, operator: server force-leave -prune server-3.global}
  - {at: 165s, operator: server members, omits: server-3}
  - {at: 166s, start: server-3}
  - {at: 175s, on: server-3, operator: operator gossip keyring list, says: ZmVkY2Jh, omits: MDEyMzQ1}
until: 176s
expect:
  - {at_the_end: voters = 3 and servers alive = 3}
require: [a server restarted]
