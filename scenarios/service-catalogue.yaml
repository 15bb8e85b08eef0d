# Services move while clients are partitioned and servers change. The catalog must list only running instances.
name: service-catalogue
about: >
  nomad#16762, #17182, #13802: instances stayed in the catalog after their allocation was gone, or were missing while it
  ran, because registrations were stored separately from allocations.
cluster: {servers: 3, clients: 4}
timeline:
  - {at: 8s, run: jobs/directory.nomad, count: 5}
  - {every: 8s..15s, from: 15s, to: 80s, run: jobs/directory.nomad, count: 3..7}
  - {every: 10s..20s, from: 15s, to: 80s, crash: 1 random client, for: 1s..20s}
  - {at: 25s, partition: 1 random client | rest, for: 30s}
  - {every: 12s..25s, from: 20s, to: 80s, crash: leader, for: 500ms..5s}
until: 90s
settle: 6m
