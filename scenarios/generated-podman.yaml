# A generated workload runs Podman tasks while the Podman service restarts, pulls are slow and agents are killed.
name: generated-podman
about: >
  Updates, drains and stops occur while a container is being pulled, created or recovered. Podman tasks must follow the
  same rules as tasks of other drivers.
include: parts/generated.yaml
cluster: {config: {plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}}}
workload: {drivers: [podman, podman, podman, podman, podman, podman], with: [task_life]}
images:
  "app:*": {pulls_in: 100ms..8s}
nemeses:
  - {rate: 3/m, engine_restart: 1 random client, for: 100ms..10s, from: 25s}
  - {rate: 3/m, crash: 1 random client, for: 100ms..12s, from: 25s}
  - {rate: 1/m, reboot: 1 random client, for: 1s..20s, from: 25s}
require: [an allocation was placed, a container started, the container engine could not be reached]
