# Generated jobs compete for CSI volumes and sticky host volumes, while the plugin is updated and agents crash.
name: generated-volumes
about: >
  Claims are taken and released during updates, drains, preemptions and node failures. They must stay within their access
  modes, none may be left behind, and an instance must return to its sticky volume.
include: parts/generated.yaml
workload: {jobs: 2..3, steps: 16..26, pause: 1s..12s, drivers: [exec, exec], with: [csi, sticky_volumes]}
nemeses:
  - {rate: 1/m, crash: 1 random client, for: 100ms..12s, from: 40s}
  - {rate: 1/m, crash: leader, for: 100ms..5s, from: 40s}
  - {rate: 1/m, trouble: csi, takes: 0s..3s, fails: 0%..30%, loses_answer: 0%..30%, for: 1s..15s, from: 40s}
swarm: {nemeses: 50%}
require: [a task started with a host volume, a CSI volume went to another writer]
