# A follower is paused with unread client updates, and forwards them after newer updates have reached the leader.
name: late-reports
about: >
  A client gives up on a silent server and sends its next report through another one. When the first report arrives
  after all, it must not set a running allocation back to pending.
cluster: {servers: 3, clients: 4}
tasks:
  # The tasks keep running, because a separate check (undoes_end) protects allocations that have ended.
  web: {starts_in: 2s}
timeline:
  - {at: 40s, run: jobs/web.nomad, count: 8, memory_mb: 2000}
  # The clients have their allocations by now, and report them as pending 200 ms after receiving them.
  - {at: 40100ms, pause: 1 random follower, for: 20s..30s}
until: 75s
settle: 30s  # short, so that COUNT judges the end before EVENTS reports the same stale status
expect:
  - {job: web, running: 8}
