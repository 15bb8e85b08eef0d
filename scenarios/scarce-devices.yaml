# Two jobs compete for too few GPUs, while devices fail and return, agents restart and leaders crash.
name: scarce-devices
about: >
  An evicted task is slow to stop, and holds its device until it has. No device is given out twice, and the evicted job
  runs again when the devices are free.
cluster:
  servers: 3
  clients:
    - {count: 1, machine: {drivers: [lxc], devices: {nvidia/gpu/T4: {count: 3, attributes: {memory: 16 GiB}}}}}
    - count: 1
      machine: {drivers: [lxc], devices: {nvidia/gpu/A100: {attributes: {memory: 40 GiB}}, nvidia/gpu/K20: {attributes: {memory: 5 GiB}}}}
  config: {min_heartbeat_ttl: 5s, heartbeat_grace: 5s, failover_heartbeat_ttl: 15s}
tasks:
  training: {stops_in: 1s..8s}
  inference: {stops_in: 0s..4s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 6s, operator: operator scheduler set-config -preempt-service-scheduler=true, exit: 0}
  - {at: 10s, run: jobs/training.nomad}
  - {every: 40s, from: 25s, to: 110s, run: jobs/inference.nomad}
  - {every: 40s, from: 45s, to: 130s, stop: inference}
nemeses:
  - {rate: 2/m, device_fault: 1 random client, for: 1s..20s, from: 30s}
  - {rate: 1/m, device_fault: 1 random client, vanishes: true, instances: 1..2, for: 1s..20s, from: 30s}
  - {rate: 2/m, crash: 1 random client, for: 100ms..3s, from: 30s}
  - {rate: 1/m, crash: leader, for: 500ms..5s, from: 30s}
until: 140s
settle: 5m
expect:
  - {job: training, running: 3}
require: [an allocation was evicted for its devices, a node reported an unhealthy device]
