# Tasks keep crashing, while their agent restarts and their machine reboots.
name: restart-attempts
about: Attempts and their interval are counted across restarts of the agent, and a reboot uses no attempt.
cluster: {servers: 1, clients: 1}
tasks:
  relapsing: {runs: 1s..6s, exits: [1, 1, 0]}
timeline:
  - {at: 10s, run: jobs/relapsing.nomad}
  - {every: 5s..25s, from: 20s, to: 140s, crash: client-1, for: 100ms..2s}
  - {at: 80s, reboot: client-1, for: 1s..3s}
  - {at: 150s, stop: relapsing}
until: 160s
require: [a task failed]
