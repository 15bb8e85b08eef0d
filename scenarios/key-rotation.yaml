# Root keys are rotated and removed while the servers are partitioned. Every server can still read every variable.
name: key-rotation
about: >
  nomad#14981, #19340: root keys were replicated outside the Raft log. After upgrades and elections, some servers lacked
  a key or had a different key with the same ID.
cluster:
  servers: 5
  rsa: true
  config: {root_key_gc_interval: 2s, root_key_rotation_threshold: 20s, root_key_gc_threshold: 1s}
timeline:
  - {at: 10s, operator: "var put -force app/first word=one", may_fail: true}
  - {every: 2s..4s, from: 11s, to: 85s, operator: "var put -force app/second word=two", may_fail: true}
  - {every: 5s..9s, from: 12s, to: 85s, operator: "var put -force app/third word=three", may_fail: true}
  - {every: 6s..12s, from: 15s, to: 85s, operator: "operator root keyring rotate -now -full", may_fail: true}
  - {every: 9s..20s, from: 15s, to: 85s, operator: "operator root keyring rotate -now", may_fail: true}
  - {every: 10s..20s, from: 15s, to: 80s, partition: leader + 1 random server | rest, for: 2s..10s}
  - {every: 15s..25s, from: 20s, to: 80s, crash: leader, for: 1s..5s}
until: 90s
require: [variables were sealed anew, a root key was removed]
