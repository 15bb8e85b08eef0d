# Podman restarts and hangs while rootful and rootless tasks run. Pulls are slow, agents crash and machines reboot.
name: podman
about: >
  Podman containers outlive the Podman service, share namespaces between tasks, and may share an engine with the docker
  driver. After any fault, each task is restarted or replaced with the settings in its job, and no container leaks.
cluster:
  servers: 3
  clients:
    - count: 3
      machine: {engine_starts_in: 0s..20s}
      config:
        plugin:
          nomad-driver-podman:
            config:
              volumes: {selinuxlabel: z}
              socket:
                - {socket_path: "unix:///run/podman/podman.sock"}
                - {name: shop, socket_path: "unix:///run/user/1000/podman/podman.sock"}
images:
  "*shop/*": {pulls_in: 1s..40s}
tasks:
  podman/schema: {runs: 200ms..2s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 8s, run: jobs/podman.nomad}
  - {every: 20s..40s, from: 30s, to: 2m, run: jobs/podman.nomad, count: 1..3, memory_mb: 64..128}
nemeses:
  - {rate: 3/m, engine_restart: 1 random client, for: 100ms..30s, from: 8s}
  - {rate: 1/m, engine_hang: 1 random client, for: 1s..6m, from: 8s}
  - {rate: 1/m, trouble: engine, loses_answer: 20%, for: 5s..20s, from: 8s}
  - {rate: 1/m, trouble: registry, fails: 100%, for: 5s..30s, from: 8s}
  - {rate: 3/m, crash: 1 random client, for: 100ms..10s, from: 8s}
  - {rate: 1/m, reboot: 1 random client, for: 1s..15s, from: 8s}
  - {rate: 2/m, out_of_memory: 1 random client, from: 8s}
until: 3m
settle: 30m
require: [a container started, the container engine could not be reached, a task was killed for its memory]
