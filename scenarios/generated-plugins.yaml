# Generated jobs use an external driver and devices, whose plugins crash, hang, flood and lie, while agents restart.
name: generated-plugins
about: Tasks of external drivers must follow the same rules as other tasks, and a plugin's fault must harm only its own.
include: parts/plugins.yaml
workload: {drivers: [lxc, lxc, lxc, lxc, lxc], with: [devices, plugin_faults]}
nemeses:
  - {rate: 3/m, plugin_fault: 1 random client, for: 1s..20s, from: 25s, to: 130s}
  - {rate: 3/m, plugin_fault: clients, plugin: lxc, during: [StartTask, StopTask, DestroyTask, RecoverTask], for: 10s, from: 25s, to: 130s}
  - {rate: 1/m, crash: 1 random client, for: 100ms..5s, from: 25s}
require: [an external driver started a task, a plugin crashed]
