# Clocks run a few percent too fast or too slow, as in throttled virtual machines.
name: clock-drift
about: >
  tikv#964, sofa-jraft#34: leases expired at different times because clocks ran at different speeds. Timeouts must keep
  their order despite drift.
cluster: {servers: 5, clients: 3}
clocks: {drift: 3%, offset: 30s}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 6}
  - {at: 20s, clock: leader, drift: 10%, for: 20s}
  - {at: 25s, crash: 1 random follower, for: 5s}
until: 60s
settle: 6m
expect:
  - {job: fleet, running: 6}
  - {always: leaders <= 1, from: 15s}
require: [a server restarted]
