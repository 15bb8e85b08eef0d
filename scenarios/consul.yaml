# Clients and their local Consul agents go down and recover. Consul must list exactly the services that are running.
name: consul
about: >
  nomad#810, #16616, #17079: services stayed in Consul after their tasks had ended. Either side can lose its state at
  any time, so neither may rely on earlier registrations.
cluster: {servers: 3, clients: 4, consul: true}
timeline:
  - {at: 8s, run: jobs/web-in-consul.nomad, count: 5}
  - {every: 8s..15s, from: 15s, to: 80s, run: jobs/web-in-consul.nomad, count: 3..7}
  - {every: 5s..15s, from: 12s, to: 85s, consul_away: 2 random clients, for: 100ms..20s}
  - {every: 10s..20s, from: 15s, to: 80s, crash: 1 random client, for: 1s..20s}
  - {every: 20s..40s, from: 20s, to: 80s, power_loss: 1 random client, for: 1s..20s}
until: 90s
settle: 6m
