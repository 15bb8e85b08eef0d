# Driver and device plugins suffer every fault, also in the middle of a call, while agents crash and machines reboot.
name: plugin-faults
about: >
  The protocol cannot list tasks, so a plugin that crashes between starting a task and responding leaves a process that
  nobody knows. It must not run beside its successor, and jobs of other drivers must not notice any of this.
cluster:
  servers: 1
  clients: 2
  machine: {drivers: [lxc], devices: {nvidia/gpu/T4: {count: 2, attributes: {memory: 16 GiB}}}}
  config: {min_heartbeat_ttl: 5s}
tasks:
  training: {starts_in: 0s..2s, stops_in: 0s..8s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 5s, plugin_fault: client-1, plugin: lxc, how: crash, during: StartTask, for: 20s}
  - {every: 10s..30s, from: 8s, to: 2m, run: jobs/training.nomad, memory_mb: 64..128}
  - {every: 10s..30s, from: 8s, to: 2m, run: jobs/web.nomad, id: "web*", count: 1}
nemeses:
  - {rate: 3/m, plugin_fault: 1 random client, for: 1s..80s, from: 8s, at_once: 2}
  - {rate: 3/m, plugin_fault: 1 random client, plugin: lxc, during: [StartTask, StopTask, DestroyTask, RecoverTask, WaitTask], for: 30s}
  - {rate: 1/m, plugin_fault: 1 random client, plugin: nvidia, during: Reserve, for: 30s, from: 8s}
  - {rate: 1/m, trouble: plugins, takes: 0s..10s, fails: 0%..20%, loses_answer: 0%..20%, hangs: 0%..10%, for: 1s..30s, from: 8s}
  - {rate: 2/m, crash: 1 random client, for: 100ms..3s, from: 8s}
  - {rate: 0.5/m, reboot: 1 random client, for: 1s..5s, from: 8s}
until: 150s
settle: 10m
require:
  - a plugin crashed between starting a task and responding
  - a task of another driver started during a plugin's fault
  - a new plugin process recovered a task
