# Data that stays where it is, and work that has to go there: host volumes, and disks that follow their allocation.
name: volumes
about: >
  A database runs only where its volume is, and finds it mounted. A new version of a cache with a sticky disk comes to the
  node of the old one, waits for its end, and begins with its data.
cluster:
  servers: 3
  clients:
    - {count: 2, config: {client: {host_volume: {records: {path: /srv/records}}}}}
    - {count: 2}
tasks:
  records/*: {stops_in: 10ms..3s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 6s, run: jobs/records.nomad}
  - {every: 5s..10s, from: 10s, to: 45s, run: jobs/records.nomad, memory_mb: 16..64}
  - {every: 5s..15s, from: 10s, to: 45s, crash: 1 random client, for: 200ms..3s}
until: 50s
expect:
  - {job: records, running: 4}
  - {never: allocation failed}
require: [a task started with a host volume, an allocation took over the data of the one before it]
