# A node returns after its allocation was lost. The poststop task can never get its CSI volume, so it must not wait for it.
name: poststop-without-volume
about: >
  The servers grant no claim to a lost allocation. If its poststop task waited for one, the allocation would never end,
  and its replacement on the same node would never start.
cluster:
  servers: 1
  clients: 1
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s}
tasks:
  tidy-ledger/tidy: {runs: 1s}
timeline:
  - {at: 8s, run: jobs/storage.nomad}
  - {at: 30s, operator: volume create volumes/csi.hcl, exit: 0}
  - {at: 32s, run: jobs/tidy-ledger.nomad}
  - {at: 40s, power_loss: client-1, for: 20s}
  - {at: 50s, stop: tidy-ledger}
  - {at: 65s, run: jobs/tidy-ledger.nomad}
workload: {steps: 0, rest: 0s}
until: 70s
settle: 4m
expect:
  - {job: tidy-ledger, running: 1}
require: [a node was marked down]
