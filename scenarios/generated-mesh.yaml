# Services of generated jobs, some with sidecars, log in to Consul while it goes down and recovers.
name: generated-mesh
about: >
  Sidecars are combined with every job type, driver and operator command. They are added and removed by updates,
  drained, and stopped with their main task.
include: parts/generated.yaml
cluster: {mesh: true, config: {plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}}}
workload: {jobs: 3..4, steps: 12..20, drivers: [raw_exec, exec, docker, podman], with: [task_life]}
nemeses:
  - {rate: 1/m, consul_away: 1 random client, for: 100ms..8s, from: 25s}
  - {rate: 2/m, crash: 1 random client, for: 100ms..12s, from: 25s}
  - {rate: 1/m, reboot: 1 random client, for: 1s..20s, from: 25s}
  - {rate: 1/m, crash: leader, for: 100ms..10s, from: 25s}
require: [a proxy started with its bootstrap file, a Consul token was logged out]
