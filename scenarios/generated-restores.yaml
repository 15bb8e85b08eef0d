# An operator restores a snapshot in the middle of a generated workload. Every rule must hold from the restored state on.
name: generated-restores
about: >
  A restore takes the servers back in time, but not the clients. Deployments, drains and launches must continue from
  the restored state, and clients must report again what the servers have forgotten.
include: parts/generated.yaml
# A single machine can be off whenever the snapshot is to be saved.
swarm: {draw: {cluster.shape: [separate, combined]}}
timeline:
  - {at: 40s..80s, operator: operator snapshot save a.snap}
  - {at: 81s, operator: operator snapshot save a.snap, on: leader, may_fail: true}  # in case that server was cut off
  - {at: 82s..130s, operator: operator snapshot restore a.snap}
  - {at: 81.5s, operator: operator snapshot save -stale a.snap, may_fail: true}  # in case there is no quorum
  - {every: 4s, from: 82s, to: 130s, operator: operator snapshot save -stale a.snap, may_fail: true}  # or the only server was off
require: [a saved state was restored]
