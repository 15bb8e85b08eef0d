# Failing Nomad and Consul checks restart task groups that have a slow migration task and a crashing sidecar.
name: group-checks
about: >
  nomad#25318: a group's check killed a migration task before the checked task had started. nomad#25289: restarts
  skipped shutdown_delay.
cluster: {servers: 1, clients: 3, consul: true}
tasks:
  hospital/migrate: {runs: 15s..25s, never_healthy: true}
  hospital/web: {turns_unhealthy: 50%, unhealthy_after: 5s..60s, stops_in: 10ms..2s}
  hospital/shipper: {runs: 3s..20s, exit_code: 1}
timeline:
  - {at: 30s, run: jobs/hospital.nomad}
  - {at: 90s..140s, operator: job restart -yes -batch-size 6 hospital, may_fail: true}
  - {every: 40s..80s, from: 60s, to: 200s, crash: 1 random client, for: 500ms..5s}
  - {every: 50s..90s, from: 60s, to: 200s, consul_away: 1 random client, for: 100ms..20s}
until: 220s
settle: 6m
require: [a task was started again because of its checks]
