# A server is paused while a second leaves and a third restarts. The paused server's links also drop 20-40% of traffic.
name: back-with-an-old-view
about: >
  serf#510, memberlist#311: a returning server has a stale member list and receives only some updates. It must neither
  revive the server that left nor cause a live server to be removed.
cluster: {servers: 5, clients: 3}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  - {at: 15s, pause: server-5, for: 60s..150s}
  - {at: 16s, flaky: server-5 | rest, drop: 20%..40%, for: 80s..200s}
  - {at: 25s..60s, leave: server-4}
  - {at: 30s..70s, restart: server-3, for: 1s..20s}
  - {every: 15s..30s, from: 30s, to: 160s, crash: leader, for: 1s..5s}
until: 220s
settle: 6m
expect:
  - {job: fleet, running: 6}
