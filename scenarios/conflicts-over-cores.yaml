# Three sysbatch jobs plan for the same core at once. The one that loses twice is tried again within seconds.
name: conflicts-over-cores
about: A batch evaluation is blocked after two rejected plans, although the node has room. Nomad waits for up to a minute.
cluster: {servers: 1, clients: 1, machine: {cores: 4}, config: {num_schedulers: 4}}
hosts: {compute: 200ms}
tasks:
  core*: {runs: 1h}
timeline:
  - {at: 50s, run: jobs/one-core.nomad, id: core-a}
  - {at: 50s, run: jobs/one-core.nomad, id: core-b}
  - {at: 50s, run: jobs/one-core.nomad, id: core-c}
until: 70s
expect:
  - {always: job core-a running = 1 and job core-b running = 1 and job core-c running = 1, from: 60s}
require: [a plan was rejected for a node]
