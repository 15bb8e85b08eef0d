# The container engine restarts and takes the network of a group with it, while a process of that group runs on.
name: lost-network
about: >
  The network can be made again only when no task is in it, so the process has to restart too. Later the job stops while the
  kernel refuses to remove namespaces; they must go once it allows that again (NETWORK).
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
