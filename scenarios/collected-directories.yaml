# A client removes the directories of finished allocations: above gc_max_allocs, on a full disk and on request.
name: collected-directories
about: The oldest go first and a group's last crash last, also after a restart of the agent. A running allocation keeps its directory.
cluster: {servers: 1, clients: 1, config: {client: {gc_max_allocs: 4, gc_interval: 5s}}}
files:
  app.nomad: |
    variable "type" { default = "batch" }
    job "app" {
      type = var.type
      group "app" {
        restart { attempts = 0 }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        task "app" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
tasks:
  batch-*: {runs: 100ms..1s}
  crashed: {runs: 100ms, exit_code: 1}
timeline:
  - {at: 22s, run: app.nomad, id: running, vars: {type: service}}
  - {at: 22s, run: app.nomad, id: crashed, vars: {type: service}}
  - {at: 26s, run: app.nomad, id: batch-1}
  - {at: 29s, run: app.nomad, id: batch-2}
  - {at: 33s, operator: &first alloc fs -job batch-1 app, says: local}
  - {at: 34s, run: app.nomad, id: batch-3}
  - {at: 39s, operator: *first, exit: 1}
  - {at: 39s, operator: &second alloc fs -job batch-2 app, says: local}
  - {at: 40s..42s, restart: client-1}
  - {at: 46s, operator: *second, says: local}
  - {at: 47s, run: app.nomad, id: batch-4}
  - {at: 52s, operator: *second, exit: 1}
  - {at: 52s, operator: &third alloc fs -job batch-3 app, says: local}
  - {at: 53s, operator: "job allocs -t '{{(index . 0).ID}}' batch-4", keep: FOURTH}
  - {at: 54s, operator: "operator api -X PUT /v1/client/allocation/${FOURTH}/gc"}
  - {at: 55s, operator: alloc fs -job batch-4 app, exit: 1}
  - {at: 55s, operator: *third, says: local}
  - {at: 55s, operator: &crashed alloc fs -job crashed app, says: local}
  - {at: 56s, disk_full: client-1, for: 18s}
  - {at: 75s, operator: *third, exit: 1}
  - {at: 75s, operator: *crashed, exit: 1}
  - {at: 82s, run: app.nomad, id: batch-5}
  - {at: 94s, operator: &fifth alloc fs -job batch-5 app, says: local}
  - {at: 95s, operator: operator api -X PUT /v1/client/gc, on: client-1}
  - {at: 96s, operator: *fifth, exit: 1}
  - {at: 96s, operator: alloc fs -job running app, says: local}
until: 97s
converges: false
expect:
  - {always: job running running = 1, from: 26s}
  - {count_of: allocation placed, is: 7}
require: [an allocation completed, a restarted client looked for its tasks]
