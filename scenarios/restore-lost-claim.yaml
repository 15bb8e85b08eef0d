# A snapshot has an allocation that has not claimed its CSI volume yet. Once it is restored, the client must claim again.
name: restore-lost-claim
about: >
  Without the claim, the volume looks free while a task writes to it, and nothing detaches it when the allocation ends.
cluster: {servers: 1, clients: 1}
workload: {steps: 0}
tasks:
  tidy-ledger/tidy: {runs: 1s}
timeline:
  - {at: 8s, run: jobs/storage.nomad}
  - {at: 30s, operator: volume create volumes/csi.hcl, exit: 0}
  - {at: 35s, pause: client-1, for: 4s}
  - {at: 36s, run: jobs/tidy-ledger.nomad}
  - {at: 38s, operator: operator snapshot save placed.snap, exit: 0}
  - {at: 50s, chance: 50%, restart: client-1}
  - {at: 60s, operator: operator snapshot restore placed.snap, exit: 0}
  - {at: 80s, operator: volume deregister ledger, exit: 1, says: in use}
until: 85s
expect:
  - {always: job tidy-ledger running = 1, from: 70s}
require: [a saved state was restored]
