# A restarted client meets a server whose state is old, and must not run a collected allocation again.
name: replayed-log
about: >
  Found on a real cluster: after each restart, a machine started an allocation that had ended minutes before, because its own
  server answered while it was still replaying its log.
cluster: {servers: 3, clients: 6, append_entries: 1}
network: {latency: 40ms}
timeline:
  - {at: 15s, run: jobs/hello.nomad, count: 6}
  - {at: 30s, crash: server-1}
  - {at: 35s..40s, times: 600, operator: var put -force a b=c, "on": leader}
  - {at: 41s, stop: hello, purge: true}
  - {at: 50s, operator: system gc, "on": leader}
  - {at: 59s, flaky: "server-1 | server-2 + server-3", latency: 300ms}
  - {at: 60s, start: server-1}
  - {at: 61s, restart: clients}
until: 80s
expect:
  - {never: tasks running > 0, from: 58s}
require: [an allocation was placed]
