# An operator prepublishes a root key, the server restarts, and the old key is removed by force.
name: prepublished-key
about: >
  A prepublished key is listed at once and becomes active at its time, not before. A key that a variable needs is removed only
  with -force, which encrypts the variable again without changing it.
cluster:
  servers: 1
  config: {root_key_gc_interval: 1s}
timeline:
  - {at: 8s, operator: var put app/old word=one}
  - {at: 9s, operator: operator root keyring list -verbose, matches: '(\S+) +active', keep: old}
  - {at: 9s, operator: operator api /v1/var/app/old, matches: '("ModifyIndex":\d+)', keep: index}
  - {at: 10s, operator: operator root keyring rotate -prepublish 15s -verbose, matches: '(\S+) +prepublished', keep: new}
  - {at: 12s, operator: operator api /.well-known/jwks.json, says: ["${old}", "${new}"]}
  - {at: 13s..18s, power_loss: server-1, for: 100ms}
  - {at: 23s, operator: operator root keyring list -verbose, matches: ['${old} +active', '${new} +prepublished']}
  - {at: 28s, operator: operator root keyring list -verbose, matches: ['${old} +inactive', '${new} +active']}
  - {at: 28s, operator: operator api /.well-known/jwks.json, says: ["${old}", "${new}"]}
  - {at: 29s, operator: "operator root keyring remove ${new}", exit: 1}
  - {at: 29s, operator: "operator root keyring remove ${old}", exit: 1, says: in use}
  - {at: 30s, operator: "operator root keyring remove -force ${old}"}
  - {at: 34s, operator: operator root keyring list -verbose, omits: "${old}"}
  - {at: 34s, operator: operator api /.well-known/jwks.json, says: "${new}", omits: "${old}"}
  - {at: 34s, operator: operator api /v1/var/app/old, says: [one, "${index}"]}
until: 35s
require: [variables were sealed anew, a root key was removed]
