# Allocations are placed where their host volumes are, and ephemeral disks migrate with their allocations.
name: volumes
about: >
  A database runs only on nodes with its volume, and starts with the volume mounted. A new version of a cache with a
  sticky disk is placed on the same node, waits for the old one to stop, and inherits its data.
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
