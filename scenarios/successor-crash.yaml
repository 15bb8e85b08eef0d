# In a two-server cluster, the leader leaves and its successor crashes. After restarting, the successor leads alone.
name: successor-crash
about: >
  A leader that leaves transfers leadership first, and the new leader removes it from the peers. If the leaving server is
  elected again, it must remove itself. Otherwise the other server stays one of two voters and can never be elected.
cluster: {servers: 2, clients: 0}
timeline:
  - {at: 15s, leave: leader}
  - {after: leader elected, from: 15s, delay: 0s..1ms, crash: it, for: 100ms..2s}
until: 40s
settle: 2m
expect:
  - {at_the_end: voters = 1}
require: [a leader died, a server was taken out of the configuration]
