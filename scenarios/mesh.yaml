# A service mesh is updated while agents, machines and Consul fail. No task starts before its setup, and nothing leaks.
name: mesh
about: >
  nomad#23381: proxies were bootstrapped before Consul knew their tokens and services. Consul creates a token and the
  agent stores it, and either may stop between these steps.
cluster: {servers: 3, clients: 3, mesh: true, config: {plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}}}
timeline:
  - {at: 10s, operator: job run -detach jobs/mesh.nomad, exit: 0}
  - {at: 45s, operator: job run -detach -var upstream=9292 jobs/mesh.nomad}
  - {at: 70s, operator: job run -detach -var build=2 jobs/mesh.nomad}
  - {at: 110s, operator: job run -detach -var build=3 jobs/mesh.nomad}
nemeses:
  - {rate: 3/m, consul_away: 1 random client, for: 100ms..20s, from: 12s}
  - {rate: 3/m, trouble: consul, on: clients, takes: 0s..6s, fails: 0%..40%, loses_answer: 0%..40%, hangs: 0%..20%, for: 1s..20s, from: 14s}
  - {rate: 4/m, crash: 1 random client, for: 100ms..12s, from: 12s}
  - {rate: 1/m, power_loss: 1 random client, for: 1s..15s, from: 12s}
  - {rate: 1/m, disk_full: 1 random client, for: 1s..10s, from: 12s}
  - {rate: 1/m, crash: leader, for: 1s..10s, from: 14s}
until: 140s
settle: 6m
require: [a proxy started with its bootstrap file, a Consul token was logged out]
