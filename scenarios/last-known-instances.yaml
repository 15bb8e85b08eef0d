# A node falls silent. Its instances stay the last known ones only if they served, and only while their jobs need them.
name: last-known-instances
about: An instance that was about to restart or failed its check when its node was last heard must not get callers again.
cluster:
  servers: 1
  clients: 1
  config: {min_heartbeat_ttl: 1s, heartbeat_grace: 2s}
files:
  app.nomad: |
    variables { checks = 1 }
    job "app" {
      update { max_parallel = 0 }
      group "app" {
        network {
          port "http" {}
        }
        service {
          name     = "${NOMAD_JOB_ID}"
          provider = "nomad"
          port     = "http"
          dynamic "check" {
            for_each = range(var.checks)
            content {
              type     = "tcp"
              interval = "1s"
              timeout  = "1s"
            }
          }
        }
        task "app" {
          driver         = "raw_exec"
          shutdown_delay = "5s"
          kill_timeout   = "20s"
          config { command = "/usr/bin/app" }
        }
      }
    }
tasks:
  restarting: {stops_in: 15s}
timeline:
  - {at: 25s, run: app.nomad, id: sound}
  - {at: 25s, run: app.nomad, id: restarting, vars: {checks: 0}}
  - {at: 25s, run: app.nomad, id: failing}
  - {at: 25s, run: app.nomad, id: stopped}
  - &names {at: 30s, operator: "operator api /v1/services?serving&last_known=true", says: [sound, restarting, failing, stopped]}
  - {at: 30s, operator: "job allocs -t '{{(index . 0).ID}}' restarting", keep: alloc}
  - {at: 31s, fail_checks: failing, for: 20s}
  - {at: 33s, operator: "alloc restart -task app ${alloc}", for: 1s, may_fail: true}
  # The group keeps its registration while one task restarts.
  - {at: 34.5s, operator: operator api /v1/service/restarting, says: ServiceName}
  - {at: 34.5s, operator: "operator api /v1/service/restarting?serving", omits: ServiceName}
  - {at: 35s..36s, partition: client-1 | rest, for: 15s}
  - {<<: *names, at: 44s, says: [sound, stopped], omits: [restarting, failing]}
  - {at: 44s, operator: "operator api /v1/service/restarting?serving&last_known=true", omits: ServiceName}
  - {at: 44s, operator: "operator api /v1/service/sound?serving", omits: ServiceName}
  - {at: 45s, operator: job stop -detach stopped}
  - {<<: *names, at: 46s, says: sound, omits: stopped}
  - {at: 46s, operator: "operator api /v1/service/sound?serving&last_known=true", matches: '"ID":"([^"]+)"', keep: instance}
  - {at: 47s, operator: "service delete sound ${instance}"}
  - {at: 48s, operator: "operator api /v1/service/sound?serving&last_known=true", omits: ServiceName}
until: 52s
expect:
  - {eventually: node down, from: 35s, within: 9s}
require: [a node was marked down]
