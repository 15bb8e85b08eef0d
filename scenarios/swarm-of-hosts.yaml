# Each seed disrupts different external services, while clients restart and dependent tasks start and stop.
name: swarm-of-hosts
about: >
  A slow call still takes effect after the calling agent restarts, and so does a call whose response is lost. Once the
  services recover, all tasks must run and nothing may leak.
include: parts/outside.yaml
cluster: {servers: 1, clients: 2..3, consul: true, vault: true, rsa: true, dns: {}}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 5s, run: jobs/storage.nomad}
  - {at: 58s, operator: volume create volumes/csi.hcl, exit: 0}
  - {every: 10s..25s, from: 60s, run: jobs/everything.nomad, memory_mb: 64..128}
  - {every: 5s..20s, from: 60s, crash: 1 random client, for: 100ms..5s}
  - {at: 90s, trouble: files, fails: 30%, for: 20s}
swarm:
  nemeses: 40%
  faults: 1..5
  draw:
    cluster.machine.live_restore: [false, true]
    cluster.machine.engine_starts_in: [0s, 0s..10s]
    outside.engine.takes: [0s, 0s..500ms]
until: 140s
settle: 30m
require: [a container started, a program of the host failed, a folder or file of a task could not be written]
