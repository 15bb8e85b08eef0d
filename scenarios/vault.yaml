# Tasks keep a valid Vault token while Vault is down, sealed or slow, and while clients and servers crash.
name: vault
about: >
  A token has a TTL of one minute and can be renewed for up to five. HashiCorp's Nomad waits up to three minutes between
  renewal attempts, which may exceed the remaining TTL, and stops tasks whose token can no longer be renewed.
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
