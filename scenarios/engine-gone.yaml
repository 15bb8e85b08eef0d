# A container engine shuts down and stays away. Its allocations move, unless their containers may still run.
name: engine-gone
about: >
  A task whose engine has stopped it must not count as running until the engine returns. With live restore the engine's
  containers keep running, so nothing may be placed beside them.
cluster:
  servers: 1
  clients: 2
images: {"*": {present: true, health_check: true}}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, run: jobs/engine-bridge.nomad, count: 2}
  - {at: 60s, engine_restart: clients, live_restore: true, for: 90s}
  - {at: 170s, engine_restart: client-1, for: 120s}
  - {at: 300s, engine_restart: client-2, for: 120s}
until: 430s
expect:
  - {count_of: allocation placed, is: 0, from: 59s, to: 170s}
  - {always: tasks running = 4, from: 59s, to: 169s}
  - {always: tasks running = 4, from: 235s, to: 299s}
  - {always: tasks running = 4, from: 365s}
require: [the container engine could not be reached]
