# Objects that have ended, but still decide what the scheduler does, meet forced collections and a restart.
name: needed-garbage
about: >
  Collection must keep a finished dependency, the failed deployment of a current version, a failed allocation that waits for its
  replacement, the finished half of a batch job, and a node whose allocation may not be replaced. Each goes once it is not needed.
cluster:
  servers: 1
  clients: [{count: 1}, {count: 1, datacenter: remote}]
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 1s, failover_heartbeat_ttl: 10s}
files:
  work.nomad: |
    variable "type" { default = "batch" }
    variable "after" { default = "" }
    variable "datacenter" { default = "dc1" }
    variable "groups" { default = 1 }
    job "work" {
      type        = var.type
      datacenters = [var.datacenter]
      dynamic "dependency" {
        for_each = compact([var.after])
        content {
          job { name = dependency.value }
        }
      }
      dynamic "group" {
        for_each = range(var.groups)
        labels   = ["part${group.value}"]
        content {
          restart { attempts = 0 }
          reschedule {
            attempts       = 1
            interval       = "1h"
            delay          = "25s"
            delay_function = "constant"
            unlimited      = false
          }
          task "work" {
            driver = "docker"
            config { image = "part:${group.value}" }
          }
        }
      }
    }
  web.nomad: |
    variable "tag" { default = "one" }
    variable "datacenter" { default = "dc1" }
    job "web" {
      datacenters = [var.datacenter]
      group "web" {
        update {
          canary           = 1
          min_healthy_time = "1s"
        }
        disconnect {
          lost_after = "5s"
          replace    = false
        }
        task "web" {
          driver = "raw_exec"
          config { command = "/bin/${var.tag}" }
        }
      }
    }
images: {"part:*": {present: true}}
tasks:
  import: {runs: 100ms}
  user: {runs: 30s}
  halves: {runs: 100ms}
  image part:1: {runs: 30s}
  retried: {runs: 100ms, exit_code: 1}
timeline:
  - {at: 22s, run: work.nomad, id: import}
  - {at: 22s, run: work.nomad, id: user, vars: {after: import}}
  - {at: 22s, run: work.nomad, id: halves, vars: {groups: "2"}}
  - {at: 22s, run: work.nomad, id: retried}
  - {at: 22s, run: web.nomad}
  - {at: 22s, run: web.nomad, id: remote, vars: {datacenter: remote}}
  - {at: 25s, run: web.nomad, vars: {tag: two}}
  - {at: 25s, power_loss: client-2}
  - {at: 26s, operator: "job deployments -latest -t {{.ID}} web", keep: failed}
  - {at: 27s, operator: "deployment fail -detach ${failed}"}
  - {at: 30s..32s, restart: server-1}
  - {at: 44s, operator: system gc}
  - {at: 45s, operator: job status, says: import}
  - {at: 45s, operator: operator api /v1/job/web/deployments, says: "${failed}"}
  - &allocs {at: 45s, operator: "job allocs -t '{{range .}}{{.ClientStatus}} {{end}}' halves", says: [complete, running]}
  - {<<: *allocs, operator: "job allocs -t '{{range .}}{{.ClientStatus}} {{end}}' retried", says: failed}
  - {at: 45s, operator: node status, says: client-2}
  - {at: 46s, operator: job eval -detach web}
  - {at: 46s, operator: job eval -detach halves}
  - {at: 56s, run: web.nomad}
  - {at: 56s, stop: remote, purge: true}
  - {at: 64s, operator: system gc}
  - {at: 65s, operator: system gc}
  - {at: 66s, operator: job status, says: web, omits: [import, user, halves, retried]}
  - {at: 66s, operator: operator api /v1/job/web/deployments, omits: "${failed}"}
  - {at: 66s, operator: node status, omits: client-2}
until: 67s
expect:
  - {always: job web live = 1, from: 29s, to: 55s}
  - {always: job halves live <= 1, from: 25s}
  - {eventually: job retried failed = 2, from: 45s, within: 10s}
require: [a node was marked down, an allocation completed]
