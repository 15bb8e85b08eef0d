# Jobs wait for each other while the servers are upgraded from release 0.5.
name: generated-waiting-upgrade
about: >
  An update that already waits becomes a stored version once all servers know the new level, and starts when its
  dependencies are met.
include: parts/generated.yaml
cluster:
  servers: 3
  level: 5
  clients:
    - {count: 2}
    - {count: 1, pool: night}
swarm: {draw: {cluster.shape: [separate]}}
workload: {jobs: 1, steps: 25..35, pause: 1s..8s, with: [waiting], without: [start, lock, relabel, preemption]}
timeline:
  - {at: 60s..110s, upgrade: servers, level: 0, each: 4s}
require: [a dependency was met, a run with matching metadata met a dependency]
