# The server runs the first release. A client leaves, and a dispatch is repeated with its idempotency token.
name: first-release-requests
about: >
  Until an upgrade is complete, the leader does these with older commands. The leaving client's allocation must move, and two
  dispatches with one token must create one job.
cluster: {servers: 1, clients: 2, level: 1}
files:
  report.nomad: |
    job "report" {
      type = "batch"
      parameterized {}
      task "report" {
        driver = "raw_exec"
        config { command = "/bin/report" }
      }
    }
tasks: {report: {runs: 100ms}}
timeline:
  - {at: 21s, on: client-2, operator: node eligibility -self -disable}
  - {at: 22s, run: jobs/hello.nomad}
  - {at: 22s, run: report.nomad}
  - {at: 23s, times: 3, operator: job dispatch -detach -idempotency-token=once report, may_fail: true}
  - {at: 25s, operator: "operator api /v1/jobs?prefix=report/", matches: '^\[\{"ID":"report/dispatch'}
  - {at: 25s, operator: operator api /v1/job/report/summary, says: '"Pending":0,"Running":0,"Dead":1'}
  - {at: 26s, on: client-2, operator: node eligibility -self -enable}
  - {at: 27s..29s, leave: client-1, for: 10s}
  - {at: 34s, operator: "job allocs -t '{{range .}}{{.NodeName}}:{{.ClientStatus}} {{end}}' hello", says: "client-2:running"}
until: 45s
expect:
  - {job: hello, running: 1}
  - {at_the_end: nodes ready = 2}
require: [an allocation completed]
