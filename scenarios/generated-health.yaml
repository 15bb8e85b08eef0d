# The checks of generated jobs fail, flap and recover while operators update, scale and drain.
name: generated-health
about: >
  Lists of serving instances must follow the hosts, and no operator's action may take away more serving instances than
  the job allows.
include: parts/generated.yaml
cluster: {consul: true}
workload:
  jobs: 1..2
  steps: 14..24
  types: [service, system]
  with: [health, task_life]
  without: [new_leader, stop, purge, lock, collect, preemption, relabel]
visitors:
  files: {service: "gen-*", via: template}
nemeses:
  - {rate: 1/m, chance: 30%, crash: 1 random client, for: 100ms..5s, from: 25s, to: 100s}
  - {rate: 1/m, chance: 20%, consul_away: 1 random client, for: 1s..10s, from: 25s, to: 100s}
  - {rate: 1/m, chance: 20%, partition: leader | rest, for: 1s..10s, from: 25s, to: 100s}
require: [an answer left out an instance whose checks failed, an instance was unlisted before its stop signal]
