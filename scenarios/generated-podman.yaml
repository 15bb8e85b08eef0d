# Generated jobs and operators with podman tasks, while Podman's service restarts, pulls are slow and agents are killed.
name: generated-podman
about: >
  An update, a drain or a stop meets a container that is being pulled, created or looked for. Tasks of the podman driver keep
  the promises that those of the other drivers keep.
include: parts/generated.yaml
cluster: {config: {plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}}}
workload: {drivers: [podman, podman, podman, podman, podman, podman]}
images:
  "app:*": {pulls_in: 100ms..8s}
nemeses:
  - {rate: 3/m, engine_restart: 1 random client, for: 100ms..10s, from: 25s}
  - {rate: 3/m, crash: 1 random client, for: 100ms..12s, from: 25s}
  - {rate: 1/m, reboot: 1 random client, for: 1s..20s, from: 25s}
require: [an allocation was placed, a container started, the container engine could not be reached]
