# Bits flip all over the log of a follower that is down. It must refuse to start, and rejoins with an empty disk.
name: damaged-log
about: Only a torn last write may be cut off. Any other damage stops the server, because it may have acknowledged those entries.
cluster: {servers: 3, clients: 0, log_segment: 4KiB}
timeline:
  - {every: 500ms, from: 8s, to: 18s, operator: var put -force notes text=something}
  - {at: 20s, crash: server-3}
  - {at: 21s, disk_corrupt: server-3, sectors: 40}
  - {at: 22s, start: server-3}
  - {at: 30s, reformat: server-3}
until: 60s
expect:
  - {always: servers up = 2, from: 25s, to: 29s}
  - {at_the_end: servers up = 3}
require: [a leader was elected]
