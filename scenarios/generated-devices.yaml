# Generated jobs compete for devices that turn unhealthy and vanish, while agents and leaders crash.
name: generated-devices
about: Every task gets the devices that it asks for, no device is used twice, and a job whose devices are free is placed.
include: parts/plugins.yaml
workload: {jobs: 2..3, drivers: [lxc], with: [devices]}
timeline:
  - {at: 20s, chance: 60%, operator: operator scheduler set-config -preempt-service-scheduler=true -preempt-batch-scheduler=true}
nemeses:
  - {rate: 2/m, crash: 1 random client, for: 100ms..5s, from: 25s}
require: [a task started with devices, a device went to another allocation]
