# Jobs, evaluations, deployments, nodes and tokens end together, and each is collected after its own threshold.
name: retention
about: >
  Collection must neither be early nor forget a kind of object, also after a restart. Tagged versions, last runs and last
  crashes stay for longer, and only the tags outlast `nomad system gc`.
cluster:
  servers: 1
  clients: 2
  acls: true
  config:
    min_heartbeat_ttl: 2s
    heartbeat_grace: 1s
    job_gc_interval: 2s
    eval_gc_threshold: 10s
    deployment_gc_threshold: 20s
    batch_eval_gc_threshold: 30s
    acl_token_gc_threshold: 40s
    job_gc_threshold: 50s
    node_gc_threshold: 60s
    acl: {token_min_expiration_ttl: 1s}
files:
  brief.nomad: |
    variable "type" { default = "service" }
    job "brief" {
      type = var.type
      group "main" {
        restart { attempts = 0 }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        task "main" {
          driver = "raw_exec"
          config { command = "/bin/work" }
        }
      }
    }
  report.nomad: |
    variable "image" { default = "good" }
    job "report" {
      type = "batch"
      parameterized {}
      group "main" {
        restart { attempts = 0 }
        reschedule { attempts = 0 }
        task "main" {
          driver = "docker"
          config { image = "report:${var.image}" }
        }
      }
    }
images: {"report:*": {present: true}}
tasks:
  image report:good: {runs: 100ms}
  image report:bad: {runs: 100ms, exit_code: 1}
  batch: {runs: 1s}
  done: {runs: 1s}
  crashed@0: {runs: 1s, exit_code: 1}
timeline:
  - {at: 22s, power_loss: client-2}
  - {at: 28s, operator: acl token create -type management -name expired -ttl 2s}
  - {at: 28s, operator: acl token create -type management -name valid -ttl 1h}
  - {at: 28s, run: brief.nomad, id: stopped}
  - {at: 28s, run: brief.nomad, id: tagged}
  - {at: 28s, run: brief.nomad, id: crashed}
  - {at: 28s, run: brief.nomad, id: batch, vars: {type: batch}}
  - {at: 28s, run: brief.nomad, id: done, vars: {type: batch}}
  - {at: 28s, run: report.nomad}
  - &dispatch {at: 29s, operator: job dispatch -detach report, matches: 'Job ID += (\S+)', keep: older}
  - {<<: *dispatch, at: 30s, keep: success}
  - {at: 30s, operator: job tag apply -name golden -version 0 tagged}
  - {at: 31s, operator: "job allocs -t '{{range .}}{{.ID}}{{end}}' crashed", keep: crash}
  - {at: 31s, operator: "job allocs -t '{{range .}}{{.ID}}{{end}}' batch", keep: run}
  - {at: 31s, operator: "job allocs -t '{{range .}}{{.ID}}{{end}}' done", keep: done}
  - {at: 31s, operator: "job allocs -t '{{range .}}{{.ID}}{{end}}' stopped", keep: instance}
  - {at: 32s, run: report.nomad, vars: {image: bad}}
  - {at: 32s, run: brief.nomad, id: crashed, env: {FIXED: "yes"}}
  - {at: 32s, run: brief.nomad, id: batch, vars: {type: batch}, env: {AGAIN: "yes"}}
  - {at: 32s, stop: stopped}
  - {at: 32s, stop: tagged}
  - {<<: *dispatch, at: 33s, keep: failure}
  - {at: 40s, operator: operator api /v1/allocations, says: "${instance}"}
  - {at: 48s, operator: operator api /v1/allocations, says: ["${crash}", "${run}"], omits: "${instance}"}
  - {at: 48s, operator: operator api /v1/job/stopped/evaluations, omits: JobID}
  - {at: 50s, operator: operator api /v1/job/stopped/deployments, says: JobID}
  - {at: 56s, operator: operator api /v1/job/stopped/deployments, omits: JobID}
  - {at: 56s, operator: operator api /v1/job/batch/allocations, says: "${run}"}
  - {at: 57s..59s, restart: server-1}
  - {at: 68s, operator: operator api /v1/allocations, says: "${done}", omits: "${run}"}
  - {at: 68s, operator: acl token list, says: [expired, valid]}
  - {at: 75s, operator: acl token list, says: valid, omits: expired}
  - {at: 76s, operator: operator api /v1/jobs, says: ['"ID":"stopped"', '"ID":"done"', '"ID":"batch"', "${older}"]}
  - {at: 80s, operator: node status, says: client-2}
  - at: 92s
    operator: operator api /v1/jobs
    says: ['"ID":"tagged"', '"ID":"report"', "${success}", "${failure}"]
    omits: ['"ID":"stopped"', '"ID":"done"', '"ID":"batch"', "${older}"]
  - {at: 92s, operator: node status, says: client-1, omits: client-2}
  - {at: 92s, operator: operator api /v1/allocations, says: "${crash}"}
  - {at: 93s, operator: system gc}
  - {at: 94s, operator: operator api /v1/jobs, says: ['"ID":"tagged"', '"ID":"report"'], omits: ["${success}", "${failure}"]}
  - {at: 94s, operator: operator api /v1/allocations, says: '"JobID":"crashed"', omits: "${crash}"}
  - {at: 94s, operator: operator api /v1/job/report/runs, says: ["${older}", "${success}", "${failure}"]}
  - {at: 94s, operator: acl token list, says: valid}
  - {at: 95s, operator: job tag unset -name golden tagged}
  - {at: 99s, operator: operator api /v1/jobs, omits: '"ID":"tagged"'}
until: 100s
require: [a node was marked down, an allocation completed]
