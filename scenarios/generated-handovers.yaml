# Generated services start their replacements first, while downloads fail and agents crash.
name: generated-handovers
about: >
  An old allocation runs until its replacement serves or, if the two cannot run together, has fetched its image and
  artifacts. Updates, drains, scaling and failures arrive in the middle of that, and every pair must still end.
include: parts/generated.yaml
cluster: {config: {plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}}}
workload: {jobs: 1..2, steps: 12..22, types: [service], drivers: [docker, podman, podman], with: [handovers, health]}
visitors:
  files: {service: "gen-*", via: template}
nemeses:
  - {rate: 1/m, crash: 1 random client, for: 100ms..5s, from: 25s}
  - {rate: 1/m, crash: leader, for: 100ms..5s, from: 25s}
  - {rate: 1/m, trouble: registry, fails: 30%..100%, for: 1s..15s, from: 40s}
  - {rate: 2/m, trouble: artifacts, takes: 0s..4s, fails: 0%..100%, for: 1s..15s, from: 40s}
swarm: {nemeses: 50%}
require: [an artifact was fetched]
