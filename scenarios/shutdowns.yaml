# Machines and container engines shut down under batch tasks that exit with 0 when stopped. Some tasks reserve cores.
name: shutdowns
about: >
  An exit caused by a shutdown is not the task's result. The task runs again without using up an attempt (INTERRUPTED).
  Tasks of all drivers stay off reserved cores, even across agent restarts (CORES).
cluster:
  servers: 1
  clients:
    - count: 2
      machine: {engine_starts_in: 0s..20s}
      config: {plugin: {nomad-driver-podman: {config: {socket_path: "unix:///run/podman/podman.sock"}}}}
tasks:
  fragile/work: {runs: 3m}
  pinned/work: {runs: 2m}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 25s, run: jobs/fragile-batch.nomad}
  - {at: 35s, run: jobs/pinned-batch.nomad}
  - {at: 70s..80s, engine_restart: 1 random client, for: 100ms..20s}
  - {at: 150s..160s, reboot: 1 random client, for: 1s..5s}
nemeses:
  - {rate: 1/m, crash: 1 random client, for: 100ms..5s, from: 30s}
until: 3m
settle: 30m
