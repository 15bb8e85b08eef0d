# Power fails in the middle of a disk write, so only the last record of the log is torn.
name: torn-write
about: >
  etcd#5230, etcd#6191: torn writes at the end of the write-ahead log. Protocol-aware recovery (FAST'18): the torn tail is
  cut off, a bad record in the middle is not.
cluster: {servers: 3, clients: 2}
disks: {sync: 2ms..20ms}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {every: 300ms..1s, from: 12s, to: 35s, run: jobs/fleet.nomad, id: "w*", count: 1}
  - {every: 3s..5s, from: 13s, to: 35s, disk_torn: leader, for: 500ms..2s}
until: 40s
settle: 6m
expect:
  - {job: fleet, running: 4}
require: [a server restarted, a server died with entries on their way to the disk]
