# Tokens expire, are deleted and lose their rights while a client has them in its cache and a server streams events to them.
name: cached-tokens
about: >
  A client trusts its cache for token_ttl, and for longer while no server answers, but never beyond a token's expiration time.
  An event stream ends when its token loses access.
cluster:
  servers: 1
  clients: 1
  acls: true
  config: {acl: {token_ttl: 10s, token_min_expiration_ttl: 1s}}
timeline:
  - {at: 25s, operator: acl policy apply stays -, input: 'node { policy = "read" }'}
  - {at: 25s, operator: acl policy apply shrinks -, input: 'node { policy = "read" }'}
  - {at: 25s, operator: acl policy apply of-role -, input: 'node { policy = "read" }'}
  - {at: 26s, operator: "acl role create -name readers -policy of-role -t {{.ID}}", keep: role}
  - {at: 27s, operator: "acl token create -policy stays -t {{.SecretID}}", keep: lasting}
  - {at: 27s, operator: "acl token create -policy stays -ttl 6s -t {{.SecretID}}", keep: brief}
  - {at: 27s, operator: "acl token create -policy stays -ttl 33s -t {{.SecretID}}", keep: longer}
  - {at: 27s, operator: "acl token create -policy stays -t {{.SecretID}}", keep: deleted}
  - {at: 27s, operator: "acl token create -policy shrinks -t {{.SecretID}}", keep: shrunk}
  - {at: 27s, operator: "acl token create -role-name readers -t {{.SecretID}}", keep: member}
  - {at: 28s, operator: "operator api -token ${deleted} /v1/acl/token/self", matches: '"AccessorID":"(.*?)"', keep: accessor}
  - &allowed {at: 29s, on: client-1, operator: "operator api -verbose -token ${lasting} /v1/client/metadata", says: < 200}
  - {<<: *allowed, operator: "operator api -verbose -token ${brief} /v1/client/metadata"}
  - {<<: *allowed, operator: "operator api -verbose -token ${deleted} /v1/client/metadata"}
  - {<<: *allowed, operator: "operator api -verbose -token ${shrunk} /v1/client/metadata"}
  - {<<: *allowed, operator: "operator api -verbose -token ${member} /v1/client/metadata"}
  - {at: 29s, for: 14s, operator: "operator api -token ${lasting} /v1/event/stream?topic=Node", says: ineligible, omits: closed}
  - &closed {at: 29s, for: 14s, operator: "operator api -token ${brief} /v1/event/stream?topic=Node", says: closed, omits: ineligible}
  - {<<: *closed, operator: "operator api -token ${deleted} /v1/event/stream?topic=Node"}
  - {<<: *closed, operator: "operator api -token ${shrunk} /v1/event/stream?topic=Node"}
  - {<<: *closed, operator: "operator api -token ${member} /v1/event/stream?topic=Node"}
  - {at: 30s, operator: "acl token delete ${accessor}"}
  - {at: 31s, operator: acl policy apply shrinks -, input: 'agent { policy = "read" }'}
  - {at: 34s, operator: "acl role delete ${role}"}
  - &refused {at: 34s..38s, on: client-1, operator: "operator api -verbose -token ${brief} /v1/client/metadata", says: < 403}
  - {at: 36s, on: client-1, operator: node eligibility -self -disable}
  - {<<: *refused, at: 40s, operator: "operator api -verbose -token ${deleted} /v1/client/metadata"}
  - {<<: *refused, at: 40s, operator: "operator api -verbose -token ${shrunk} /v1/client/metadata"}
  - {<<: *refused, at: 40s, operator: "operator api -verbose -token ${member} /v1/client/metadata"}
  - {<<: *allowed, at: 43s, operator: "operator api -verbose -token ${longer} /v1/client/metadata"}
  - {at: 45s, crash: server-1, for: 35s}
  - {<<: *allowed, at: 46s..60s}
  - {<<: *refused, at: 46s..60s, operator: "operator api -verbose -token ${deleted} /v1/client/metadata"}
  - {<<: *refused, at: 61s..65s, operator: "operator api -verbose -token ${longer} /v1/client/metadata"}
until: 82s
require: [a leader died]
