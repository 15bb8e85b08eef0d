# A client's disk fills up while it logs in to Consul, and then its agent crashes. No token that was used may be forgotten.
name: token-not-stored
about: An agent can log a token out only if it has stored it, so it must not use the token before that.
cluster: {servers: 1, clients: 3, mesh: true, config: {plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}}}
timeline:
  - {at: 9s, trouble: consul, on: clients, takes: 1s..2s, for: 5s}
  - {at: 10s, operator: job run -detach jobs/mesh.nomad, exit: 0}
  - {at: 10.5s, disk_full: client-1, for: 7s}
  - {at: 16s, crash: client-1, for: 2s}
until: 40s
settle: 6m
require: [a proxy started with its bootstrap file]
