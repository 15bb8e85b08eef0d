# A region follows the authoritative one through changes, its own downtime, an expiry and a restore.
name: replicated-objects
about: >
  Every kind of shared object is created, changed and deleted in the other region too. Local tokens stay where they are, and a
  namespace with a live job stays too.
cluster:
  servers: [{count: 1, region: home}, {count: 1, region: away}]
  region: home
  acls: true
  config: {job_gc_interval: 2s, acl_token_gc_threshold: 1s, acl: {token_min_expiration_ttl: 1s}}
timeline:
  - {at: 10s, operator: operator snapshot save first.snap}
  - {at: 11s, operator: namespace apply -description first team}
  - {at: 11s, operator: namespace apply idle}
  - {at: 11s, operator: node pool apply pools/edge.nomad.hcl}
  - {at: 11s, operator: acl policy apply reads parts/reads.policy.hcl}
  - {at: 12s, operator: "acl role create -name readers -policy reads -t {{.ID}}", keep: role}
  - {at: 12s, operator: "acl token create -name everywhere -global -policy reads -t {{.AccessorID}}", keep: token}
  - {at: 12s, operator: acl token create -name at-home -policy reads}
  - {at: 12s, operator: acl token create -name expiring -global -ttl 8s -policy reads}
  - {at: 14s, on: server-2, operator: acl token create -name abroad -policy reads}
  - {at: 14s, on: server-2, operator: acl token create -name brief -ttl 6s -policy reads}
  - &tokens {at: 15s, on: server-2, operator: acl token list, says: [everywhere, expiring, abroad, brief], omits: at-home}
  - {at: 15s, on: server-2, operator: acl role list, says: readers}
  - {at: 15s, on: server-2, operator: node pool list, says: edge}
  - {at: 15s, operator: namespace apply -description second team}
  - {at: 17s, on: server-2, operator: namespace list, says: [second, idle]}
  - {at: 17s, run: jobs/hello.nomad, namespace: team, region: away}
  - {at: 18s, crash: server-2, for: 2s..4s}
  - {at: 19s, operator: "acl token delete ${token}"}
  - {at: 19s, operator: "acl role delete ${role}"}
  - {<<: *tokens, at: 32s, says: abroad, omits: [everywhere, expiring, brief]}
  - {at: 32s, on: server-2, operator: acl role list, omits: readers}
  - {at: 33s, operator: operator snapshot restore first.snap}
  - {at: 40s, on: server-2, operator: namespace list, says: team, omits: idle}
  - {at: 40s, on: server-2, operator: node pool list, omits: edge}
  - {at: 40s, on: server-2, operator: acl policy list, omits: reads}
  - {at: 41s, on: server-2, operator: job stop -detach -purge -namespace team hello}
  - {at: 105s, on: server-2, operator: namespace list, omits: team}
until: 106s
expect:
  - {job: hello, region: away, unplaced: true}
require: [a token was copied from another region, a saved state was restored]
