# A follower is paused with unread client updates, and forwards them after newer updates have reached the leader.
name: late-reports
about: >
  A client gives up on a report after 30 seconds and sends the next one through another server. When the first report
  arrives after all, it must not set an allocation that has completed back to running.
cluster: {servers: 3, clients: 4}
tasks:
  tally: {starts_in: 2s, runs: 5s}
timeline:
  - {at: 40s, run: jobs/tally.nomad, count: 8, memory_mb: 2000}
  - {at: 41s..42s, pause: 1 random follower, for: 10s..60s}
until: 110s
settle: 2m
expect:
  - {job: tally, complete: 8}
require: [an allocation completed]
