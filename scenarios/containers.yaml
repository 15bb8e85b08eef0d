# Container engines restart, hang or start late, the registry is slow or down, machines reboot, and disks fill up.
name: containers
about: >
  nomad#19962, #23962: tasks stayed dead or ran twice after the Docker daemon had restarted. Whatever the engine does, each
  task runs again or is replaced, and no container is left behind.
cluster:
  servers: 3
  clients:
    - {count: 2, machine: {engine_starts_in: 0s..40s}}
    - {count: 2, machine: {live_restore: true}}
images:
  "shop/*": {pulls_in: 1s..20s}
tasks:
  containers/schema: {runs: 200ms..2s}
  image redis:*: {ignores: [SIGTERM]}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/containers.nomad}
  - {every: 20s..40s, from: 30s, to: 2m, run: jobs/containers.nomad, count: 1..3, memory_mb: 64..128}
nemeses:
  - {rate: 3/m, engine_restart: 1 random client, for: 100ms..30s, from: 8s}
  - {rate: 1/m, engine_hang: 1 random client, for: 1s..6m, from: 8s}
  - {rate: 1/m, trouble: registry, fails: 100%, for: 5s..30s, from: 8s}
  - {rate: 3/m, crash: 1 random client, for: 100ms..10s, from: 8s}
  - {rate: 1/m, reboot: 1 random client, for: 1s..15s, from: 8s}
  - {rate: 2/m, out_of_memory: 1 random client, from: 8s}
  - {rate: 1/m, disk_full: 1 random client, for: 1s..15s, from: 8s}
until: 3m
settle: 30m
require: [a container started, the container engine could not be reached, a task was killed for its memory]
