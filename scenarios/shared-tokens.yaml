# Two regions replicate ACL tokens and policies while leaders crash, the link is cut and an old snapshot is restored.
name: shared-tokens
about: >
  HashiCorp's Nomad replicates only objects with a higher index than it last saw. Restoring an older snapshot in the
  authoritative region lowers the index, so other regions keep policies and tokens that no longer exist.
cluster:
  servers: [{count: 3, region: home}, {count: 3, region: away}]
  region: home
  config:
    authoritative_region: home
    acl: {enabled: true, replication_token: 6f1a1c4e-0000-4000-8000-7a1f00000001}
network: {latency: 200us..1ms, loopback: {latency: 10us}, between_regions: {latency: 40ms..60ms, loss: 0.5%}}
timeline:
  - {at: 10s, operator: acl bootstrap parts/first.token, may_fail: true}
  - {at: 13s, operator: acl policy apply first parts/reads.policy.hcl, may_fail: true}
  - {at: 20s, operator: operator snapshot save first.snap, may_fail: true}
  - {every: 2s..5s, from: 21s, to: 75s, operator: acl policy apply second parts/reads.policy.hcl, "on": 1 random server in away, may_fail: true}
  - {every: 3s..6s, from: 22s, to: 75s, operator: acl token create -global -policy first, "on": 1 random server in away, may_fail: true}
  - {every: 5s..9s, from: 23s, to: 75s, operator: acl policy delete second, may_fail: true}
  - {every: 5s..9s, from: 24s, to: 75s, operator: namespace apply team, may_fail: true}
  - {every: 8s..15s, from: 25s, to: 75s, operator: namespace delete team, "on": 1 random server in away, may_fail: true}
  - {every: 15s..25s, from: 25s, to: 75s, partition: servers in home | servers in away, for: 2s..15s}
  - {every: 12s..20s, from: 20s, to: 75s, crash: leader in away, for: 1s..5s}
  - {every: 20s..30s, from: 20s, to: 75s, crash: leader, for: 1s..5s}
  - {at: 78s, operator: acl policy apply last parts/reads.policy.hcl, may_fail: true}
  - {at: 95s, operator: operator snapshot restore first.snap, may_fail: true}
until: 270s
settle: 1m
require: [a token was copied from another region, a saved state was restored]
