# An operator runs real CLI commands while the leader crashes.
name: operators-day
about: >
  Each command runs the real `nomad` CLI code against the simulated agents, as in an incident runbook (nomad#25107:
  recovery instructions that did not work as written).
cluster: {servers: 3, clients: 3}
timeline:
  - {at: 8s, operator: job run -detach jobs/hello.nomad, exit: 0}
  - {at: 12s, operator: node status, exit: 0}
  - {at: 13s, operator: server members, exit: 0}
  - {at: 14s, operator: operator raft list-peers, exit: 0}
  - {at: 15s, operator: job run jobs/sums.nomad}
  - {at: 15500ms, crash: leader, for: 6s}
  - {at: 18s, operator: job status hello}
  - {at: 30s, operator: job stop -purge hello, exit: 0}
until: 45s
settle: 6m
expect:
  - {at_the_end: job hello live = 0}
  - {at_the_end: job sums complete = 2}
tasks: {sums: {runs: 1s..3s}}
require: [a job was stopped, an allocation completed, a leader died]
