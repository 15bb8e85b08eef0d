# With every driver and network mode, tasks get the environment that their job file defines, even after restarts.
name: environment
about: >
  nomad#12780, #8900, #1800, #26702, #26699: a `dns` block was not interpolated for containers, /etc/hosts lacked
  `extra_hosts`, a container was listed with the host's address, and services did not see the variables of templates.
cluster:
  servers: 1
  clients: 1
  machine: {networks: true}
timeline:
  - {at: 10s, run: jobs/environment.nomad}
  - {at: 60s, operator: service info lan, says: "172.18."}
  - {at: 61s, operator: service info lan, says: host=shop.example}
  - {at: 65s, crash: client-1, for: 1s..3s}
  - {every: 1s, from: 66s, to: 80s, operator: service info lan, says: host=shop.example}
  - {at: 81s, operator: service info lan, says: "172.18."}
  - {at: 90s, reboot: client-1, for: 1s..3s}
  - {at: 3m, operator: service info lan, says: "172.18."}
until: 190s
expect:
  - {always: tasks running = 10, from: 59s, to: 89s}
  - {at_the_end: tasks running = 10}
require: [a container started, a task started in a network of its own]
