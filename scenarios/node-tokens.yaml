# A node's identity is renewed on request and by age, and one-time tokens are used, reused and left to expire.
name: node-tokens
about: >
  An identity lasts as long as its pool says, and is renewed after two thirds of that time or when its root key is removed.
  A one-time token works once, and for ten minutes.
cluster:
  servers: 1
  clients: [{count: 1, pool: edge}]
  acls: true
  config: {min_heartbeat_ttl: 1s, oidc_issuer: "https://nomad.example.test"}
files:
  pool.hcl: |
    node_pool "edge" {
      node_identity_ttl = "30s"
    }
timeline:
  - {at: 22s, operator: node pool apply pool.hcl}
  - {at: 22s, on: client-1, operator: "node status -self -t {{.ID}}", keep: node}
  - {at: 22s, operator: operator api /.well-known/openid-configuration, says: '"jwks_uri":"https://nomad.example.test/.well-known/jwks.json"'}
  - &identity {at: 23s, operator: "node identity get -json ${node}", says: ["${node}", edge], matches: '"jti": *"(.+?)"', keep: first}
  - {at: 24s, operator: "node identity renew ${node}"}
  - {<<: *identity, at: 28s, omits: "${first}", keep: second}
  - {<<: *identity, at: 40s, says: "${second}", keep: unused}
  - {<<: *identity, at: 52s, omits: "${second}", keep: third}
  - {at: 52s, operator: operator root keyring list -verbose, matches: '(\S+) +active', keep: key}
  - {at: 53s, operator: operator root keyring rotate -now}
  - {at: 54s, operator: "operator root keyring remove -force ${key}"}
  - {<<: *identity, at: 60s, omits: "${third}", keep: unused}
  - &once {at: 22s, operator: operator api -X PUT /v1/acl/token/onetime, matches: '"OneTimeSecretID":"(.+?)"', keep: used}
  - &exchange {at: 23s, operator: operator api -verbose -X PUT /v1/acl/token/onetime/exchange, input: '{"OneTimeSecretID": "${used}"}', says: [< 200, management]}
  - {<<: *exchange, at: 24s, says: < 403}
  - {<<: *once, at: 61s, keep: used}
  - {at: 62s, clock: servers + clients, step: 11m}
  - {<<: *exchange, at: 63s, says: < 403}
until: 64s
expect:
  - {count_of: node down, is: 0}
require: [a root key was removed]
