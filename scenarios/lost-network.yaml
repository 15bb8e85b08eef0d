# A container engine restart destroys a group's network while a process in that group keeps running.
name: lost-network
about: >
  The network can be recreated only when no task uses it, so the process must restart too. Later the job stops while
  namespace removal fails. The namespaces must be removed once that works again (NETWORK).
cluster: {servers: 1, clients: 1}
tasks:
  containers/schema: {runs: 1s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 55s, run: jobs/containers.nomad}
  - {at: 100s, engine_restart: client-1, for: 2s}
  - {at: 105s..130s, restart: client-1}
  - {at: 200s, trouble: namespaces, fails: 100%, for: 20s}
  - {at: 201s, stop: containers}
until: 230s
expect:
  - {always: tasks running = 6, from: 190s, to: 199s}
  - {at_the_end: tasks running = 0}
require: [the container engine could not be reached, a network namespace could not be made or removed]
