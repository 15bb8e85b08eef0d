# An operator asks one agent about the others, changes a client's servers, and sends requests while there is no leader.
name: other-agents
about: >
  Requests for a server or a node reach it through any agent. A follower's warning reaches the leader by gossip, and ends there
  too. Without a quorum, stale reads work, and the health check and other requests fail within seconds.
cluster:
  servers: 3
  clients: 1
  config: {enable_debug: true, telemetry: {problem_interval: 2s}}
  nodes:
    server-3: {config: {backup: {enabled: true, interval: 10s}}}
timeline:
  - {at: 20s, operator: operator raft transfer-leadership -peer-address=10.0.0.1:4647, may_fail: true}  # it may lead already
  - {at: 22s, on: client-1, operator: "node status -self -t {{.ID}}", keep: node}
  - {at: 22s, operator: var put app/word word=one}
  - {at: 23s, on: server-2, for: 4s, operator: monitor -server-id=leader, says: configuration reloaded}
  - {at: 23s, on: client-1, for: 4s, operator: monitor -server-id=server-3.global, omits: configuration reloaded}
  - {at: 23s, on: server-3, for: 4s, operator: "monitor -node-id=${node}", says: configuration reloaded}
  - {at: 25s, reload: server-1 + client-1}
  - {at: 23s, on: server-2, operator: monitor -server-id=nobody, exit: 1}
  - {at: 24s, on: server-2, operator: server join 10.0.0.3, says: Joined 1}
  - {at: 24s, on: server-2, operator: "server join 10.0.0.3:4647", exit: 1}
  - {at: 24s, on: client-1, operator: "operator api -verbose /v1/agent/health?type=server", says: < 500}
  - {at: 24s, on: server-2, operator: operator api -verbose /v1/agent/health, says: < 200}
  - {at: 28s, on: client-1, operator: node config -update-servers 10.0.0.2}
  - {at: 28100ms, on: client-1, operator: node config -servers, says: "10.0.0.2:4647"}
  - {at: 29s, on: server-3, operator: "node meta apply -node-id ${node} rack=seven"}
  - {at: 30s, on: server-1, operator: "node meta read -node-id ${node}", says: seven}
  - {at: 30s, disk_full: server-3, for: 22s}
  - {at: 50s, operator: operator problems -json, on: server-1, exit: 0..2, matches: 'backup-overdue'}
  - {at: 72s, operator: operator problems -json, on: server-1, exit: 0..2, omits: [backup-overdue, server-impaired]}
  - {at: 73s, crash: server-1 + server-3, for: 16s}
  - {at: 78s, on: server-2, operator: "operator api -verbose /v1/var/app/word?stale", exit: 0, says: [< 200, one]}
  - {at: 78s, on: server-2, operator: "operator api -verbose /v1/var/app/word", exit: 0, says: [< 500, No cluster leader]}
  - {at: 78s, on: server-2, operator: "operator api -verbose /v1/agent/health", exit: 0, says: < 500}
  - {at: 88s, on: server-2, operator: var put app/waits word=two, exit: 0}
until: 95s
require: [a leader died]
