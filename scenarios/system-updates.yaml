# A system job is updated with canaries while one node is ineligible, gets a wrong constraint, and a sysbatch job runs beside it.
name: system-updates
about: The numbers follow the sections on system jobs in docs/jobs/updates.md and on completion in docs/jobs/batch.md.
cluster:
  servers: 1
  clients: [{name: [a, b, c, d]}]
tasks:
  once: {runs: 100ms}
files:
  agent.nomad: |
    variables {
      release = "1"
      avoid   = "none"
    }
    job "agent" {
      type = "system"
      meta { release = var.release }
      constraint {
        attribute = "${node.unique.name}"
        operator  = "!="
        value     = var.avoid
      }
      update {
        canary           = 40
        max_parallel     = 3
        min_healthy_time = "100ms"
        stagger          = "100ms"
        auto_revert      = true
      }
      task "app" {
        driver = "raw_exec"
        config { command = "/bin/app" }
      }
    }
timeline:
  - {at: 28s, run: agent.nomad}
  - {at: 30s, operator: node eligibility -self -disable, "on": d}
  - {at: 30.2s, run: jobs/adjustable.nomad, vars: {id: once, type: sysbatch}}
  - {at: 30.4s, run: agent.nomad, vars: {release: 2}}
  # 40% of three nodes are rounded up.
  - &versions
    at: 32s
    operator: operator api -filter ClientStatus==running /v1/job/agent/allocations?count_by=JobVersion
    says: '[{"Value":0,"Count":2},{"Value":1,"Count":2}]'
  - {at: 32.2s, operator: job promote -detach agent}
  - {<<: *versions, at: 34s, says: '[{"Value":0,"Count":1},{"Value":1,"Count":3}]'}
  - {at: 34s, operator: "job deployments -latest -t '{{.Status}}' agent", says: successful}
  # The node catches up, but does not run the sysbatch job, which is dead.
  - {at: 34.2s, operator: node eligibility -self -enable, "on": d}
  - {<<: *versions, at: 36s, says: '[{"Value":1,"Count":4}]'}
  - {at: 36s, operator: "job allocs -t '{{len .}} allocations' once", says: 3 allocations}
  - {at: 36.2s, run: jobs/adjustable.nomad, vars: {id: once, type: sysbatch, release: 2}}
  # A version that excludes a node empties it only after the promotion.
  - {at: 36.4s, run: agent.nomad, vars: {release: 3, avoid: a}}
  - {<<: *versions, at: 38s, says: '[{"Value":1,"Count":2},{"Value":2,"Count":2}]'}
  - {at: 38s, operator: "job allocs -t '{{len .}} allocations' once", says: 7 allocations}
  - {at: 38.2s..39.2s, restart: server-1}
  - {at: 52s, operator: "job deployments -latest -t '{{.ID}}' agent", keep: deployment}
  - {at: 52.2s, operator: 'deployment fail -detach ${deployment}', says: Auto-reverted to job version 1}
  - {at: 53.6s, operator: job promote -detach agent}
  - {<<: *versions, at: 55s, says: '[{"Value":3,"Count":4}]'}
  - {at: 55.2s, run: agent.nomad, vars: {release: 2, avoid: a}}
  - {<<: *versions, at: 57s, says: '[{"Value":4,"Count":3}]'}
until: 58s
expect:
  - {job: agent, running: 3}
require: [an allocation completed]
