# A service has two good versions, a tagged one and many that never become stable. Then it fails, is purged and returns.
name: kept-versions
about: >
  The latest stable version and tagged versions outlive the limit of six, also across a restart, and auto_revert returns to
  the latest stable one. A purge leaves no version, source or scaling event to the next job of that name.
cluster:
  servers: 1
  clients: 1
  config: {raft_snapshot_threshold: 8, raft_snapshot_interval: 1s, raft_trailing_logs: 2}
files:
  web.nomad: |
    variable "tag" {}
    job "web" {
      update {
        min_healthy_time  = "2s"
        healthy_deadline  = "5s"
        progress_deadline = "6s"
        auto_revert       = true
      }
      group "web" {
        task "web" {
          driver = "docker"
          config { image = "web:${var.tag}" }
        }
      }
    }
images: {"web:*": {present: true}}
tasks: {"image web:bad*": {fails_to_start: 100%}}
timeline:
  - {at: 22s, operator: job run -detach -var tag=first web.nomad}
  - {at: 28s, operator: job run -detach -var tag=second web.nomad}
  - {at: 34s, operator: job run -detach -var tag=bad2 web.nomad}
  - {at: 48s, operator: job inspect web, says: "web:second"}
  - &versions
    at: 48s
    operator: "job history -t '{{range .}}{{.Version}}{{if .Stable}}s{{end}} {{end}}' web"
    matches: '^3s 2 1s 0s\s*$'
  - {at: 49s, operator: job tag apply -name golden -version 0 web}
  - {at: 49500ms, operator: job tag apply -name golden -version 1 web, exit: 1}
  - {at: 50000ms, operator: job run -detach -var tag=bad4 web.nomad}
  - {at: 50200ms, operator: job run -detach -var tag=bad5 web.nomad}
  - {at: 50400ms, operator: job run -detach -var tag=bad6 web.nomad}
  - {at: 50600ms, operator: job run -detach -var tag=bad7 web.nomad}
  - {at: 50800ms, operator: job run -detach -var tag=bad8 web.nomad}
  - {<<: *versions, at: 50900ms, matches: '^8 7 6 5 4 3s 0s\s*$'}
  - {at: 51000ms, operator: job run -detach -var tag=bad9 web.nomad}
  - {at: 51200ms, operator: job run -detach -var tag=bad10 web.nomad}
  - {<<: *versions, at: 51500ms, matches: '^10 9 8 7 6 3s 0s\s*$'}
  - {at: 51500ms, operator: "operator api -verbose /v1/job/web/submission?version=5", says: < 404}
  - {at: 65s..67s, restart: server-1}
  - {at: 80s, operator: job inspect web, says: "web:second", omits: golden}
  - {at: 80s, operator: "operator api /v1/job/web/submission?version=0", says: first}
  - {at: 80s, operator: "operator api /v1/job/web/submission?version=9", says: bad9}
  - {at: 81s, operator: job revert -detach web golden}
  - {at: 86s, operator: job inspect web, says: "web:first", omits: golden}
  - {<<: *versions, at: 86s, matches: '^12s 11s 10 9 8 7 0s\s*$'}
  - {at: 87s, operator: job tag unset -name golden web}
  - {<<: *versions, at: 88s, matches: '^12s 11s 10 9 8 7\s*$'}
  - {at: 89s, operator: job scale -detach web 2}
  - {at: 90s, operator: operator api /v1/job/web/scale, says: '"PreviousCount":1'}
  - {at: 91s, stop: web, purge: true}
  - {at: 92s, operator: job run -detach -var tag=third web.nomad}
  - {<<: *versions, at: 93s, matches: '^0\s*$'}
  - {at: 93s, operator: operator api /v1/job/web/scale, omits: PreviousCount}
  - {at: 93s, operator: "operator api /v1/job/web/submission?version=0", says: third}
  - {at: 93s, operator: "operator api -verbose /v1/job/web/submission?version=9", says: < 404}
until: 95s
expect:
  - {job: web, running: 1}
require: [a server restarted]
