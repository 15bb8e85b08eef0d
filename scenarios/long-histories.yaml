# A job is scaled, another is dispatched and a node is changed more often than the servers remember.
name: long-histories
about: >
  Each list of past events has a limit, and drops its oldest entry first. The limit of one group, job or variable takes nothing
  from another, and the last success and failure outlast their places in the list of runs.
cluster:
  servers: 1
  clients: 1
  config: {raft_snapshot_threshold: 100, raft_snapshot_interval: 1s, raft_trailing_logs: 2}
files:
  pair.nomad: |
    job "pair" {
      dynamic "group" {
        for_each = ["busy", "quiet"]
        labels   = [group.value]
        content {
          count = 0
          task "main" {
            driver = "raw_exec"
            config { command = "/bin/main" }
          }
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
  image report:good: {runs: 50ms}
  image report:bad: {runs: 50ms, exit_code: 1}
timeline:
  - {at: 22s, run: pair.nomad}
  - &note {at: 23s, operator: operator api -X PUT /v1/job/pair/scale, input: '{"Target": {"Group": "quiet"}, "Message": "only"}'}
  - {<<: *note, at: 23100ms, input: '{"Target": {"Group": "busy"}, "Message": "oldest"}'}
  - {<<: *note, at: 23200ms, input: '{"Target": {"Group": "busy"}, "Message": "second"}'}
  - {<<: *note, at: 24s..26s, times: 19, input: '{"Target": {"Group": "busy"}, "Message": "later"}'}
  - {at: 22s, operator: var put quiet word=one}
  - {at: 22s..26s, times: 52, operator: operator api -X PUT /v1/var/busy, input: '{"Items": {"word": "again"}}'}
  - {at: 22s, run: report.nomad, vars: {image: bad}}
  - {at: 23s, operator: job dispatch -detach report, matches: 'Job ID += (\S+)', keep: failure}
  - {at: 24s, run: report.nomad}
  - {every: 200ms, from: 25s, times: 21, operator: job dispatch -detach report}
  - {every: 400ms, from: 31s, times: 6, on: client-1, operator: node eligibility -self -disable}
  - {every: 400ms, from: 31200ms, times: 6, on: client-1, operator: node eligibility -self -enable}
  - {at: 34s, operator: "job stop -detach ${failure}"}
  - {at: 35s..36s, restart: server-1}
  - {at: 42s, operator: operator api /v1/job/pair/scale, says: [only, second, later], omits: oldest}
  - {at: 42s, operator: "operator history -type variable -limit 99 -t '{{len .}}'", matches: '^51\s*$'}
  - {at: 42s, operator: operator api /v1/job/report/runs, says: "${failure}", matches: '"Runs":\[(\{[^}]*succeeded[^}]*\},?){20}\]'}
  - {at: 42s, on: client-1, operator: "node status -self -t '{{len .Events}} {{(index .Events 9).Message}}'", says: 10 Node marked as eligible}
until: 43s
require: [an allocation completed]
