# A reboot gives allocations new addresses after a snapshot was saved. Once it is restored, clients must report them again.
name: restore-stale-addresses
about: >
  The tasks run in both states, and a reboot counts as no restart. Only the services and the network status differ.
cluster: {servers: 1, clients: 1, machine: {networks: true}}
workload: {steps: 0}
timeline:
  - {at: 10s, run: jobs/bridged.nomad, count: 1}
  - {at: 40s, operator: operator snapshot save before.snap, exit: 0}
  - {at: 41s, operator: service info bridged, says: 172.26.64.2}
  - {at: 45s, reboot: client-1, for: 2s}
  - {at: 65s, operator: service info bridged, says: 172.26.64.3}
  - {at: 70s, operator: operator snapshot restore before.snap, exit: 0}
  - {at: 90s, operator: service info bridged, says: 172.26.64.3}
until: 95s
require: [a saved state was restored]
