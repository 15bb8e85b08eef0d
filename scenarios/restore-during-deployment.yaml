# A snapshot is saved during deployments, whose allocations are then stopped. Once it is restored, they must succeed.
name: restore-during-deployment
about: >
  The restored state wants allocations that the clients have killed before they could become healthy. That says nothing
  about their version. Nor does the age of the snapshot count against the progress deadline.
cluster: {servers: 1..3, clients: 2}
workload: {steps: 0}
files:
  slow.nomad: |
    variable "type" {}
    job "slow" {
      type = var.type
      group "slow" {
        update {
          min_healthy_time  = "20s"
          healthy_deadline  = "40s"
          progress_deadline = "70s"
        }
        task "server" {
          driver = "raw_exec"
          config { command = "/usr/bin/server" }
        }
      }
    }
timeline:
  - {at: 20s, run: slow.nomad, id: agents, vars: {type: system}}
  - {at: 20s, run: slow.nomad, id: web, count: 2, vars: {type: service}}
  - {at: 28s, operator: operator snapshot save deploying.snap, exit: 0}
  - {at: 30s..50s, stop: agents}
  - {at: 30s..50s, stop: web}
  - {at: 55s..130s, operator: operator snapshot restore deploying.snap, exit: 0}
  - {at: 190s, operator: job deployments -latest agents, says: successful}
  - {at: 190s, operator: job deployments -latest web, says: successful}
until: 195s
expect:
  - {always: job agents running = 2 and job web running = 2, from: 160s}
require: [a saved state was restored]
