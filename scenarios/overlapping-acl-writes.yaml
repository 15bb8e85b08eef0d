# Tokens, roles and binding rules are updated while their deletion waits for a slow disk. None of them may come back.
name: overlapping-acl-writes
about: A write must be checked against the earlier writes of its object, even those that are not committed yet.
cluster: {servers: 1, clients: 0, acls: true}
disks: {sync: 100ms..150ms}
timeline:
  - {at: 20s, operator: acl policy apply reads -, input: 'node { policy = "read" }'}
  - at: 20s
    operator: operator api -X POST /v1/acl/auth-method
    input: >
      {"Name": "login", "Type": "JWT", "TokenLocality": "local", "MaxTokenTTL": "1h",
       "Config": {"JWKSURL": "https://login.example.com/keys"}}
    says: CreateIndex
  - {at: 22s, operator: "acl token create -name doomed -policy reads -t {{.AccessorID}}", keep: token}
  - {at: 22s, operator: "acl token create -name kept -policy reads -t {{.AccessorID}}", keep: kept}
  - {at: 22s, operator: "acl role create -name doomed -policy reads -t {{.ID}}", keep: role}
  - {at: 22s, operator: "acl binding-rule create -auth-method login -bind-type policy -bind-name doomed -t {{.ID}}", keep: rule}
  - {at: 24s, operator: "operator api -X DELETE /v1/acl/token/${token}"}
  # With the secret ID, which `acl token update` sends, the request would be a valid import.
  - at: 24.03s..24.08s
    operator: "operator api -X POST /v1/acl/token/${token}"
    input: '{"AccessorID": "${token}", "Name": "revived", "Type": "client", "Policies": ["reads"]}'
    says: cannot find token
  - {at: 24.03s..24.08s, operator: "acl token update -name renamed ${kept}", exit: 0}
  - {at: 26s, operator: "operator api -X DELETE /v1/acl/role/${role}"}
  - {at: 26.03s..26.08s, operator: "acl role update -name revived ${role}", exit: 1}
  - {at: 28s, operator: "operator api -X DELETE /v1/acl/binding-rule/${rule}"}
  - {at: 28.03s..28.08s, operator: "acl binding-rule update -bind-name revived ${rule}", exit: 1}
  # Of two roles with one name, only the first is created.
  - {at: 30s, operator: acl role create -name twin -description first -policy reads, exit: 0}
  - {at: 30.03s..30.08s, operator: acl role create -name twin -description second -policy reads, exit: 1, says: already exists}
  - {at: 32s, operator: operator api /v1/acl/tokens, says: renamed, omits: [doomed, revived]}
  - {at: 32s, operator: operator api /v1/acl/roles, says: first, omits: [doomed, revived, second]}
  - {at: 32s, operator: operator api /v1/acl/binding-rules, says: "[]"}
until: 33s
require: [a leader was elected]
