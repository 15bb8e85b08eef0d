# Tasks keep a valid token of Vault's, though it is away, sealed and slow, and their clients and servers crash.
name: vault
about: >
  A token lives for a minute, and five when it is renewed. Nomad waits up to three minutes between two tries to renew one,
  which may be longer than it has left, and ends tasks whose token cannot be renewed any more.
cluster: {servers: 3, clients: 4, vault: true, rsa: true}
timeline:
  - {at: 8s, run: jobs/with-a-token.nomad}
  - {every: 20s..60s, from: 15s, to: 7m, vault: away, for: 1s..50s}
  - {every: 30s..90s, from: 15s, to: 7m, vault: sealed, for: 1s..50s}
  - {every: 30s..90s, from: 15s, to: 7m, vault: slow, for: 1s..50s}
  - {every: 30s..60s, from: 15s, to: 7m, crash: 1 random client, for: 1s..20s}
  - {every: 60s..90s, from: 20s, to: 7m, crash: 1 random server, for: 1s..10s}
until: 8m
settle: 6m
