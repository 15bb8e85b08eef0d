# The only server is suspended for a minute, while its clients keep running.
name: sleeping-server
about: >
  A resumed server waits for heartbeats before it expires any. No node is marked down because the server was suspended,
  and no task is restarted.
cluster: {servers: 1, clients: 3}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  - {at: 25s, pause: server-1, for: 20s..90s}
until: 150s
settle: 4m
expect:
  - {job: fleet, running: 6}
  - {always: nodes down = 0 and count of allocation placed <= 6}
require: [an agent noticed that it had stood still]
