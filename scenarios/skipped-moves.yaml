# The node that a rebalance has planned for becomes ineligible after the first move. A second rebalance finishes the work.
name: skipped-moves
about: >
  A move whose node no longer fits is skipped, and so are the job's later moves. Their allocations keep running where they are.
cluster:
  servers: 1
  clients: 2
files:
  web.nomad: |
    job "web" {
      spread { attribute = "${node.unique.id}" }
      group "web" {
        count = 6
        update { min_healthy_time = "1s" }
        migrate {
          min_healthy_time = "4s"
          healthy_deadline = "10s"
        }
        task "web" {
          driver = "exec"
          config { command = "/bin/web" }
        }
      }
    }
timeline:
  - {at: 21s, on: client-2, operator: node eligibility -self -disable}
  - {at: 22s, run: web.nomad}
  - {at: 27s, on: client-2, operator: node eligibility -self -enable}
  - {at: 28s, operator: operator rebalance -apply -detach}
  - {at: 29s, operator: operator rebalance -apply -detach, exit: 1}
  - {at: 29s..31s, on: client-2, operator: node eligibility -self -disable}
  - {at: 38s, operator: operator rebalance -status, says: [skipped 2 of 3 moves, can no longer take, an earlier move]}
  - {at: 39s, on: client-2, operator: node eligibility -self -enable}
  - {at: 40s, operator: operator rebalance -apply -detach}
  - {at: 54s, operator: operator rebalance -status, says: is complete, omits: skipped}
  - at: 54s
    operator: "job allocs -t '{{range .}}{{if eq .ClientStatus \"running\"}}{{.NodeName}} {{end}}{{end}}' web"
    matches: ['(client-1.*){3}', '(client-2.*){3}']
until: 55s
expect:
  - {always: job web serving >= 5, from: 27s}
require: [a rebalance moved an allocation]
