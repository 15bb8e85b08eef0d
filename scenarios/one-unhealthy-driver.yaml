# The driver of a system job becomes unhealthy on each of three identical machines in turn.
name: one-unhealthy-driver
about: The scheduler judges identical nodes once, so a node must leave their class while its driver is unhealthy.
cluster: {servers: 1, clients: 3, machine: {drivers: [lxc]}}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, run: jobs/boxed-everywhere.nomad}
  - {at: 40s, plugin_fault: client-1, how: no_start, for: 15s}
  - {at: 100s, plugin_fault: client-2, how: no_start, for: 15s}
  - {at: 160s, plugin_fault: client-3, how: no_start, for: 15s}
until: 220s
expect:
  - {always: job boxes running >= 2, from: 30s}
  - {at_the_end: job boxes running = 3}
require: [a plugin crashed]
