# A task of an external driver keeps its process while its plugin crashes, hangs and floods, and while its agent restarts.
name: external-driver
about: A new process of the plugin recovers the task, and exec, logs, statistics and signals work again.
cluster: {servers: 1, clients: 1, machine: {drivers: [lxc]}}
variables: {nomad/jobs/boxed: {colour: red}}
tasks:
  boxed: {prints: ready, memory_mb: 42}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, run: jobs/boxed.nomad}
  - {at: 30s, operator: alloc exec -job boxed sh -c 'echo inside; exit 3', exit: 3, says: inside}
  - {at: 30s, operator: node status -self -stats, on: client-1, says: 42 MiB/}
  - {at: 31s, plugin_fault: client-1, how: crash, for: 1s}
  - {at: 40s, restart: client-1}
  - {at: 45s, plugin_fault: client-1, how: flood, for: 5s}
  - {at: 55s, plugin_fault: client-1, how: hang, for: 70s}
  - {at: 140s, operator: var put -force nomad/jobs/boxed colour=blue, exit: 0}
  - {at: 150s, operator: alloc exec -job boxed cat, exit: 0}
  - {at: 150s, operator: job action -job boxed -group box -task app greet, says: an action}
  - {at: 150s, operator: alloc logs -job boxed app, says: ready}
  - {at: 150s, operator: node status -self -stats, on: client-1, says: 42 MiB/}
  - {at: 160s, stop: boxed}
until: 170s
expect:
  - {always: tasks running = 1, from: 25s, to: 159s}
  - {never: allocation failed}
require:
  - a new plugin process recovered a task
  - an agent killed a plugin that hung
  - a task survived a signal
  - a command ran inside a task
