# An operator sets and removes a node's metadata, while the agent reloads its configuration, restarts and loses its disk for a while.
name: node-metadata
about: Dynamic metadata overrides the configuration, outlasts reloads and restarts, and changes only if it could be stored.
cluster:
  servers: 1
  clients: [{count: 1, meta: {rack: r1, row: a, zone: z1}}]
files:
  guard.nomad: |
    job "guard" {
      type = "system"
      constraint {
        attribute = "${meta.role}"
        value     = "edge"
      }
      group "guard" {
        task "guard" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
timeline:
  - {at: 22s, operator: node meta apply -unset=row rack=r2 role=edge, on: client-1}
  - {at: 22s, operator: node meta apply brief=yes, on: client-1}
  - {at: 23s, run: guard.nomad}
  - at: 29s
    operator: &meta >-
      node status -self -t '<{{range $key, $value := .Meta}}{{if eq $key "brief" "rack" "role" "row" "zone"}} {{$key}}={{$value}}{{end}}{{end}} >'
    on: client-1
    says: < brief=yes rack=r2 role=edge zone=z1 >
  - {at: 30s, operator: node meta apply -unset=brief, on: client-1}
  - {at: 31s..33s, reload: client-1, config: {client: {meta: {rack: r3, row: b, zone: z2}}}}
  - {at: 40s, operator: *meta, on: client-1, says: < rack=r2 role=edge zone=z2 >}
  - {at: 41s..43s, restart: client-1}
  - {at: 50s, operator: *meta, on: client-1, says: < rack=r2 role=edge zone=}
  - {at: 51s, disk_full: client-1, for: 3s}
  - {at: 52s, operator: node meta apply rack=lost, on: client-1, exit: 1}
  - {at: 55s, operator: node meta apply row=c, on: client-1}
  - {at: 56s..58s, power_loss: client-1, for: 1s}
  - {at: 69s, operator: *meta, on: client-1, says: < rack=r2 role=edge row=c zone=}
  - {at: 70s, operator: "node status -self -t '{{.ID}}'", on: client-1, keep: NODE}
  - {at: 71s, operator: &identity "node identity get -t '{{.jti}}' ${NODE}", on: client-1, keep: IDENTITY}
  - {at: 72s, operator: "node identity renew ${NODE}", on: client-1}
  - {at: 73s, operator: *identity, on: client-1, omits: "${IDENTITY}"}
  - {at: 84s, operator: node meta apply -unset=role, on: client-1}
until: 94s
expect:
  - {always: tasks running = 1 and count of allocation placed = 0, from: 30s, to: 55s}
  - {always: tasks running = 1, from: 82s, to: 83s}
  - {always: tasks running = 0, from: 92s}
require: [a restarted client looked for its tasks]
