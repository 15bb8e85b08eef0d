# Servers lose power before a disk sync, between the sync and the reply, and after the reply.
name: broken-promises
about: >
  etcd#10166, hashicorp/raft#661: a server sent a vote or an acknowledgement and then lost it in a crash. Faults at
  random times rarely find such bugs.
cluster: {servers: 3, clients: 1}
disks: {sync: 1ms..20ms}
timeline:
  - {every: 100ms..500ms, from: 5s, to: 25s, run: jobs/fleet.nomad, id: "w*", count: 1}
nemeses:
  - {when: promise sent, odds: 1%, power_loss: it, for: 100ms..1s, budget: 8, from: 4s, to: 25s}
  - {when: message early, odds: 1%, power_loss: it, for: 100ms..1s, budget: 8, from: 4s, to: 25s}
  - {when: sync written, odds: 1%, crash: it, for: 100ms..1s, budget: 8, from: 4s, to: 25s}
  - {when: vote cast, odds: 20%, power_loss: it, for: 100ms..1s, budget: 8, from: 1s, to: 25s}
until: 27s
settle: 6m
require: [a server restarted, a server died with entries on their way to the disk]
