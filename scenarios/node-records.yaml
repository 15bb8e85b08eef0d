# Clients drain, leave, restart, are purged and change their pool, and the server begins to require introduction tokens.
name: node-records
about: >
  What an operator has set on a node, and the record of its last drain, outlast registrations. Strict introduction refuses a new
  node and a change of pool, but not a known node or one that returns with its identity.
cluster:
  servers: 1
  clients: 3
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 1s, failover_heartbeat_ttl: 20s}
timeline:
  - &id {at: 22s, on: client-1, operator: "node status -self -t {{.ID}}", keep: first}
  - {<<: *id, on: client-2, keep: second}
  - {<<: *id, on: client-3, keep: third}
  - {at: 23s, operator: "node drain -enable -yes -detach -m repair -meta ticket=7 ${second}"}
  - {at: 23s, operator: "node eligibility -disable ${third}"}
  - {at: 25s..27s, restart: client-2}
  - {at: 25s..27s, leave: client-3, for: 2s}
  - {at: 25s..27s, leave: client-1, for: 2s}
  - &node
    at: 42s
    operator: "node status -t '{{.SchedulingEligibility}} {{.LastDrain.Status}} {{.LastDrain.Meta}}' ${second}"
    says: [ineligible complete, repair, ticket]
  - {<<: *node, operator: "node status -t {{.SchedulingEligibility}} ${third}", says: ineligible}
  - {<<: *node, operator: "node status -t ={{.SchedulingEligibility}} ${first}", says: =eligible}
  - {at: 43s, operator: "node eligibility -enable ${second}"}
  - at: 44s
    operator: "operator history -node ${second} -t '{{range .}}{{.Kind}} {{end}}'"
    matches: '^node-eligible (node-ready node-down )?drain-completed drain-started\s*$'
  - {at: 45s, upgrade: server-1, config: {client_introduction: {enforcement: strict}}}
  - {at: 52s, operator: "operator api -X PUT /v1/node/${first}/purge"}
  - {at: 52s, upgrade: client-2, config: {node_pool: edge}}
  - {at: 52s, remove_data: client-3}
  - {at: 70s, operator: "node status -t '{{range .}}{{.Name}}:{{.NodePool}}:{{.Status}} {{end}}'", says: "client-1:default:ready", omits: [edge, "client-3:default:ready"]}
  - {at: 70s, operator: node pool list, omits: edge}
  - {at: 71s, upgrade: server-1, config: {client_introduction: {enforcement: warn}}}
  - {at: 75s, restart: client-2 + client-3}
  - {at: 90s, operator: "node status -t '{{range .}}{{.Name}}:{{.NodePool}}:{{.Status}} {{end}}'", says: ["client-2:edge:ready", "client-3:default:ready"]}
  - {at: 90s, operator: node pool list, says: edge}
  - {<<: *node, at: 90s, says: [complete, repair], omits: ineligible}
until: 91s
expect:
  - {logs: node registration without introduction token enforcement_level=warn}
require: [a node was marked down]
