# Vault wraps the root keys, and is down at the start, across changes of leader and during rotations. No key is stored
# in clear, and every server can read every variable again afterwards (WRAPPED).
name: transit-keys
about: >
  A restarted server needs Vault to decrypt the root keys, and a leader needs it to create one. Without Vault they
  still vote, schedule and verify identities, refuse what needs a key, and try again.
cluster:
  servers: 3
  clients: 2
  vault: true
  transit: true
  config: {root_key_gc_interval: 2s, root_key_rotation_threshold: 40s, root_key_gc_threshold: 1s}
timeline:
  - {at: 0s, vault: sealed, for: 6s}
  - {at: 16s, operator: "var put -force app/first word=one"}
  - {at: 18s, run: jobs/with-a-token.nomad}
  # Every server restarts without Vault, so no leader has a key.
  - {at: 25s, vault: away, for: 25s}
  - {at: 26s, crash: leader, for: 2s}
  - {at: 34s, crash: servers, for: 2s}
  - {at: 44s, operator: "operator root keyring rotate -now", may_fail: true}
  - {at: 64s, operator: "var get app/first"}
  - {every: 2s..4s, from: 20s, to: 150s, operator: "var put -force app/second word=two", may_fail: true}
  - {every: 8s..16s, from: 66s, to: 150s, operator: "operator root keyring rotate -now -full", may_fail: true}
  - {every: 15s..30s, from: 66s, to: 140s, vault: away, for: 1s..15s}
  - {every: 20s..40s, from: 66s, to: 140s, vault: slow, for: 1s..15s}
  - {every: 15s..25s, from: 66s, to: 140s, crash: leader, for: 1s..5s}
until: 160s
require: [variables were sealed anew]
