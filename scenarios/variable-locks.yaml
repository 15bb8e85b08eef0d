# Locks are renewed, released and abandoned, while root keys rotate and the leader changes during a TTL and during a lock delay.
name: variable-locks
about: >
  A lock lasts for its TTL and its delay at least, under every leader, and is free soon afterwards. The items stay.
cluster:
  servers: 3
  config: {raft_snapshot_threshold: 4, raft_snapshot_interval: 1s, raft_trailing_logs: 2}
timeline:
  - &acquire
    at: 10s
    operator: operator api -X PUT /v1/var/abandoned?lock-acquire
    input: '{"Items": {"word": "kept"}, "Lock": {"TTL": "10s", "LockDelay": "12s"}}'
    matches: '"ID":"(.+?)"'
    keep: abandoned
  - {<<: *acquire, operator: "operator api -X PUT /v1/var/renewed?lock-acquire", keep: renewed}
  - {<<: *acquire, operator: "operator api -X PUT /v1/var/released?lock-acquire", keep: released}
  - {at: 11s, operator: "operator api -X PUT /v1/var/released?lock-release", input: '{"Lock": {"ID": "${released}"}}'}
  - {at: 12s, operator: operator api /v1/var/released, says: kept, omits: "${released}"}
  # The earlier holder's timer must not end this longer lock.
  - <<: *acquire
    at: 13s
    operator: operator api -X PUT /v1/var/released?lock-acquire
    input: '{"Lock": {"TTL": "28s", "LockDelay": "1s"}}'
    keep: second
  - {at: 14s, operator: operator root keyring rotate -now -full}
  - {at: 15s, operator: operator api -X PUT /v1/var/renewed, input: '{"Items": {"word": "changed"}, "Lock": {"ID": "${renewed}"}}'}
  - &renew {at: 16s, operator: "operator api -verbose -X PUT /v1/var/renewed?lock-renew", input: '{"Lock": {"ID": "${renewed}"}}', says: < 200}
  - {at: 17s, operator: operator api -verbose -X DELETE /v1/var/abandoned, says: < 409}
  - {at: 17s, operator: operator api -verbose -X PUT /v1/var/abandoned, input: '{"Items": {"word": "stolen"}}', says: < 409}
  - {<<: *renew, at: 22s}
  - {at: 22s, operator: "operator api -verbose -X PUT /v1/var/abandoned?lock-renew", input: '{"Lock": {"ID": "${abandoned}"}}', says: < 409}
  - {at: 23s..25s, crash: leader, for: 1s}
  - {<<: *renew, at: 29s}
  - &taken {at: 31s, operator: "operator api -verbose -X PUT /v1/var/abandoned?lock-acquire", input: '{"Lock": {"TTL": "10s"}}', says: < 409}
  - {<<: *renew, at: 36s}
  - {at: 41s, operator: operator api /v1/var/released, says: [kept, "${second}"]}
  - {<<: *taken, at: 52s, says: [< 200, kept]}
  - {at: 57s, operator: operator api /v1/var/renewed, says: [changed, "${renewed}"]}
  - {at: 60s, operator: operator api /v1/var/renewed, says: changed, omits: "${renewed}"}
  - {at: 60s, operator: operator api /v1/var/released, says: kept, omits: "${second}"}
  - {at: 60s, operator: "operator history -type variable -t '{{len .}}'", matches: '^4\s*$'}
until: 62s
require: [a leader died, variables were sealed anew]
