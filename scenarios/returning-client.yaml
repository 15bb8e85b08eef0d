# A client returns from a power cut before it can reach its servers, and later leaves the cluster.
name: returning-client
about: >
  Only system tasks start before the servers confirm their allocations. A client that leaves waits for batch work
  until its deadline, and can keep its system jobs.
cluster:
  servers: 1
  clients: 1
  config:
    min_heartbeat_ttl: 2s
    heartbeat_grace: 5s
    client: {drain_on_shutdown: {deadline: 10s, ignore_system_jobs: true}}
files:
  app.nomad: |
    variable "type" {}
    job "app" {
      type = var.type
      group "app" {
        restart { delay = "1s" }
        task "app" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
tasks:
  batch: {runs: 1h}
timeline:
  - {at: 22s, run: app.nomad, id: service, vars: {type: service}}
  - {at: 22s, run: app.nomad, id: batch, vars: {type: batch}}
  - {at: 22s, run: app.nomad, id: system, vars: {type: system}}
  - {at: 29s, partition: clients | servers, for: 20s}
  - {at: 30s, power_loss: client-1, for: 1s..3s}
  - {at: 94s, leave: client-1}
until: 124s
converges: false
expect:
  - {always: tasks running = 1, from: 38s, to: 48s}
  - {always: tasks running = 3, from: 89s, to: 93s}
  # The batch task may work until the deadline of the drain.
  - {always: job batch running = 1, from: 89s, to: 103s}
  - {always: tasks running = 1, from: 109s, to: 123s}
  - {always: nodes down = 1, from: 109s, to: 123s}
require: [a node was marked down, a restarted client looked for its tasks]
