# A client gets a new address under a service, a system job and batch work, with and without ports.
name: moved-client
about: >
  Service and system allocations with a port on the lost address are replaced. A service's task that asked the DNS server there
  is restarted. Batch work is left alone.
cluster: {servers: 1, clients: 1, config: {client: {dns: {enabled: true, recursors: [10.0.0.53]}}}}
files:
  app.nomad: |
    variable "type" { default = "service" }
    variable "ports" { default = 1 }
    job "app" {
      type = var.type
      group "app" {
        network {
          dynamic "port" {
            for_each = range(var.ports)
            labels   = ["http"]
            content {}
          }
        }
        task "app" {
          driver = "exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
tasks:
  batch: {runs: 1h}
timeline:
  - {at: 22s, run: app.nomad, id: service}
  - {at: 22s, run: app.nomad, id: system, vars: {type: system}}
  - {at: 22s, run: app.nomad, id: batch, vars: {type: batch}}
  - {at: 22s, run: app.nomad, id: portless, vars: {ports: "0"}}
  - {at: 35s..37s, new_address: client-1, late: 0s..3s}
  - &allocs
    at: 55s
    operator: "alloc status -t '{{range .}}<{{.JobID}} {{.ClientStatus}} {{.TaskStates.app.Restarts}}>{{end}}'"
    says: [<batch running 0>, <portless running 1>, <service complete, <service running 0>, <system complete, <system running 0>]
  - {at: 56s..58s, restart: client-1}
  - {<<: *allocs, at: 65s}
until: 66s
converges: false
expect:
  - {count_of: allocation placed, is: 6}
  - {always: tasks running = 4, from: 55s}
require: [a restarted client looked for its tasks]
