# A drain stops the allocation of a version whose check fails. The revert must still name the check as its cause.
name: reverted-during-drain
about: >
  The progress deadline passes before any allocation has reached its healthy deadline, so none is marked unhealthy.
cluster: {servers: 1, clients: 2}
workload: {steps: 0}
tasks:
  web@1: {never_healthy: true}
files:
  web.nomad: |
    job "web" {
      group "web" {
        update {
          min_healthy_time  = "3s"
          healthy_deadline  = "28s"
          progress_deadline = "30s"
          auto_revert       = true
        }
        network {
          port "http" {}
        }
        service {
          name     = "web"
          provider = "nomad"
          port     = "http"
          check {
            type     = "tcp"
            interval = "3s"
            timeout  = "1s"
          }
        }
        task "server" {
          driver = "raw_exec"
          config { command = "/usr/bin/server" }
        }
      }
    }
timeline:
  - {at: 10s, drain: client-2, for: 30s}
  - {at: 12s, run: web.nomad}
  - {at: 30s, run: web.nomad, env: {BUILD: "2"}}
  - {at: 42s..57s, drain: client-1, deadline: 1s}
  - {at: 90s, operator: operator problems -json, says: '"Reason": "check"'}
until: 95s
expect:
  - {job: web, serving: 1}
