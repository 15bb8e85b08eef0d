# Repeated node drains migrate an allocation's data, and the agents restart during the migration.
name: moving-data
about: >
  Only the first job version writes the files, so later allocations can get them only by migration. The files arrive
  complete or, if the old node is gone, not at all.
cluster: {servers: 3, clients: 3}
tasks:
  moving@0: {writes: {alloc/data/db/rows: "1,2,3", cache/local/index: warm}, stops_in: 10ms..3s}
outside:
  files: {takes: 0s..200ms}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 55s, run: jobs/moving.nomad}
  - {at: 65s, run: jobs/moving.nomad, memory_mb: 128}
  - {at: 80s, drain: client-1, for: 30s}
  - {at: 120s, drain: client-2, for: 30s}
  - {at: 160s, drain: client-3, for: 30s}
  - {after: allocation placed, from: 80s, delay: 0s..4s, times: 3, restart: it}
  - {at: 205s, restart: clients}
  - {at: 220s, operator: alloc fs -job moving alloc/data/db/rows, says: "1,2,3"}
  - {at: 220s, operator: alloc fs -job moving cache/local/index, says: warm}
until: 221s
expect:
  - {job: moving, running: 1}
require: [an allocation was stopped, a container started]
