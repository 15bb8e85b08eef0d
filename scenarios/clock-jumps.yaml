# Wall clocks on servers and clients jump forward and back by hours, as with a dead battery or a bad time server.
name: clock-jumps
about: >
  nomad#27675: a jump of a server's clock permanently invalidated client identities (on a Raspberry Pi without a
  real-time clock). Heartbeats, elections and leases use the monotonic clock.
cluster: {servers: 3, clients: 4}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 8}
  - {every: 4s..7s, from: 12s, to: 45s, clock: 1 random server, step: -2h..2h}
  - {every: 4s..7s, from: 12s, to: 45s, clock: 1 random client, step: -2h..2h}
until: 50s
settle: 6m
expect:
  - {job: fleet, running: 8}
  - {never: node down}
  - {count_of: leader elected, is: 1..2, to: 50s}
require: [an allocation was placed]
