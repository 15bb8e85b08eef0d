# Jobs of two tenants wait in a queue with dynamic priorities, and children wait for a slot, while the server restarts.
name: queue-order
about: >
  The tenant that holds less goes first, and a job's size and age count as the manual says. A restart changes no position, and
  `job stop -cancel-waiting` ends exactly the children that still wait.
cluster:
  servers: 1
  clients: [{count: 1, pool: night, machine: {memory_mb: 1000}}, {count: 1}]
files:
  pool.hcl: |
    node_pool "night" {
      batch_queue {
        dynamic_priority {
          calc_interval = "1s"
          tenant_fairshare {
            tenant_type   = "metadata"
            metadata_key  = "team"
            cpu_weight    = 10
            memory_weight = 20
          }
          age {
            weight = 4
            max    = "10s"
          }
          job_size {
            cpu_weight    = 8
            cpu_max       = 400
            memory_weight = 10
            memory_max    = 1000
          }
        }
      }
    }
  work.nomad: |
    variable "team" {}
    job "work" {
      type      = "batch"
      node_pool = "night"
      meta { team = var.team }
      task "work" {
        driver = "raw_exec"
        config { command = "/bin/work" }
        resources {
          cpu    = 100
          memory = 600
        }
      }
    }
  resize.nomad: |
    job "resize" {
      type = "batch"
      parameterized { max_concurrent = 1 }
      task "resize" {
        driver = "raw_exec"
        config { command = "/bin/resize" }
      }
    }
tasks: {a1: {runs: 25s}, a2: {runs: 2s}, a3: {runs: 2s}, b1: {runs: 8s}, resize: {runs: 25s}}
timeline:
  - {at: 22s, operator: node pool apply pool.hcl}
  - {at: 23s, run: work.nomad, id: a1, vars: {team: a}}
  - {at: 25s, run: work.nomad, id: a2, vars: {team: a}}
  - {at: 26s, run: work.nomad, id: a3, vars: {team: a}}
  - {at: 27s, run: work.nomad, id: b1, vars: {team: b}}
  - &queue
    at: 29s
    operator: "operator api /v1/queue/jobs?node_pool=night&sort=priority"
    matches: '"a2".*"placing".*"b1".*"Position":1.*"a3".*"Position":2'
  - {at: 29s, operator: job status a3, says: 'at position 2 of 2, behind "a2"'}
  - {at: 23s, run: resize.nomad}
  - &dispatch {at: 24s, operator: job dispatch -detach resize, matches: 'Job ID += (\S+)', keep: first}
  - {<<: *dispatch, at: 25s, keep: second}
  - {<<: *dispatch, at: 26s, keep: third}
  - {<<: *dispatch, at: 27s, keep: fourth}
  - {at: 28s, operator: "job stop -detach ${second}"}
  - {at: 30s..34s, restart: server-1}
  - {at: 40s, operator: "job status ${fourth}", says: 'at position 2 of 2, behind "${first}"'}
  - <<: *queue
    at: 40s
    matches:
      - '"b1"[^}]*"AdjustedPriority":94,"FairshareAdjustment":30,"AgeAdjustment":4,"CpuAdjustment":6,"MemoryAdjustment":4'
      - '"a3"[^}]*"Position":2[^}]*"AdjustedPriority":64,"FairshareAdjustment":0'
  - {at: 40s, operator: operator metrics -format=prometheus, matches: 'queue_jobs\S*night\S* [23]'}
  - {at: 55s, operator: job stop -detach -cancel-waiting resize}
  - {at: 57s, operator: "job status -short ${third}", matches: 'Status += running'}
  - {at: 57s, operator: "job status -short ${fourth}", matches: 'Status += dead'}
  - {at: 57s, operator: operator api /v1/job/resize/runs, matches: ['${fourth}[^}]*cancelled', '${first}[^}]*succeeded']}
until: 80s
expect:
  - {always: job b1 running = 1 and job a3 live = 0, from: 54s, to: 57s}
  - {job: a3, complete: 1}
require: [an allocation completed]
