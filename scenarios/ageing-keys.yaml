# Successive leaders rotate the root keys automatically, at the configured times (KEYS).
name: ageing-keys
about: >
  A key is published half a rotation period before it is used for signing, so that public key caches have it. An old key
  is kept while an allocation may hold an identity that it signed.
cluster:
  servers: 3
  clients: 1
  config: {root_key_gc_interval: 2s, root_key_rotation_threshold: 30s, root_key_gc_threshold: 10s}
timeline:
  - {at: 25s, run: jobs/fleet.nomad, count: 1}
  - {at: 100s, stop: fleet}
  - {every: 40s..90s, from: 20s, crash: leader, for: 1s..5s}
until: 4m
require: [a root key was removed]
