# Users log in with good and bad tokens of an identity provider, and get what the binding rules say until their tokens expire.
name: login-rules
about: >
  The provider's tokens were signed with a key that was discarded. Their times are close to the start of the simulated time, on
  either side of the method's leeway. A one-time token works once, and for ten minutes.
cluster: {servers: 1, acls: true, config: {acl: {token_min_expiration_ttl: 1s}}}
sites:
  https://login.test/keys:
    text: '{"keys":[{"kty":"OKP","crv":"Ed25519","x":"6t7u_4xQh92IAl5WCcE3drCXbaWryBo4T0dhortSJ84"}]}'
  https://sso.test/.well-known/openid-configuration:
    text: >
      {"issuer": "https://sso.test", "authorization_endpoint": "https://sso.test/login", "token_endpoint": "https://sso.test/token",
       "jwks_uri": "https://sso.test/keys"}
  https://sso.test/keys:
    text: '{"keys":[{"kty":"OKP","crv":"Ed25519","x":"-E1WvslP_HTkleW_8PlfCrEUB97_JJ6-wqWh1P8ivWw"}]}'
  https://sso.test/token:
    refuses: client_secret=
    text: '{"id_token": "eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJodHRwczovL3Nzby50ZXN0IiwiYXVkIjoibm9tYWQiLCJzdWIiOiJhZGEiLCJpYXQiOjE3NjcyMjU2MDAsImV4cCI6MTc2NzIyNjIwMCwibm9uY2UiOiJvbGQifQ.SouPbqe5lMeodmugFj8-ygMAP4rfKXI8s_RlFltE9EuOyyVLMjQlDNKTxhHpQlVo5FLRHRIc8kNbcTfpN6mMBQ"}'
files:
  sso.json: >
    {"OIDCDiscoveryURL": "https://sso.test", "SigningAlgs": ["EdDSA"], "AllowedRedirectURIs": ["https://ui.test/"],
     "OIDCClientID": "nomad", "OIDCClientSecret": "an-example-secret-of-enough-bytes", "OIDCEnablePKCE": true,
     "OIDCScopes": ["groups"], "OIDCClientAssertion": {"KeySource": "client_secret"}}
  stranger.json: >
    {"OIDCDiscoveryURL": "https://sso.test", "SigningAlgs": ["EdDSA"], "AllowedRedirectURIs": ["https://ui.test/"],
     "OIDCClientID": "stranger", "OIDCClientSecret": "example"}
  idp.json: >
    {"JWKSURL": "https://login.test/keys", "SigningAlgs": ["EdDSA"], "BoundAudiences": ["nomad"], "BoundIssuer": ["idp"],
     "ClockSkewLeeway": "30s", "ClaimMappings": {"t": "team", "/sub": "user"}, "ListClaimMappings": {"g": "groups"}}
  rsa.json: '{"JWKSURL": "https://login.test/keys"}'
timeline:
  - {at: 8s, operator: acl policy apply team-web -, input: 'node { policy = "read" }'}
  - {at: 8s, operator: acl policy apply agents -, input: 'agent { policy = "read" }'}
  - at: 8s
    operator: >-
      acl auth-method create -name idp -type JWT -token-locality local -max-token-ttl 12s -token-name-format 'JWT-${value.user}'
      -config @idp.json
  - {at: 8s, operator: acl auth-method create -name other -type JWT -token-locality global -max-token-ttl 1h -config @idp.json}
  - {at: 8s, operator: acl auth-method create -name rsa -type JWT -token-locality local -max-token-ttl 1h -config @rsa.json}
  - {at: 8.2s, operator: acl role create -name operators -policy agents}
  - {at: 8.2s, operator: "acl binding-rule create -auth-method idp -bind-type policy -bind-name 'team-${value.team}'"}
  - at: 8.2s
    operator: acl binding-rule create -auth-method idp -bind-type role -bind-name operators -selector 'ops in list.groups'
  - {at: 8.2s, operator: "acl binding-rule create -auth-method idp -bind-type management -selector 'value.user == root'"}
  - {at: 8.2s, operator: "acl binding-rule create -auth-method other -bind-type management -t '{{.ID}}'", keep: rule}
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOlsib3RoZXIiLCJub21hZCJdLCJzdWIiOiJhZGEiLCJleHAiOjE3NjcyMjYyMDAsInQiOiJXZWIiLCJnIjpbImRldiIsIm9wcyJdLCJpYXQiOjE3NjcyMjU2MDB9.378C28hJnwjpJWN9dtUNVuVHFPz1dUf5otRNRtgOP9T0bT7bzG-CZ5DhhZp1M6hsFsc5LCHxeimunBgYYFg2Cw
    matches: ['"SecretID": "([^"]+)"', '"ExpirationTime": "2026-01-01T00:00:21']
    keep: ada
    says: ['"Name": "JWT-ada"', team-web, operators, '"Type": "client"', '"Global": false']
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6InJvb3QiLCJleHAiOjE3NjcyMjYyMDAsInQiOiJXZWIiLCJpYXQiOjE3NjcyMjU2MDB9.UbQwjXrUVDCIcs5KWMyNCCQGzsIWTzSbbGD1u1P4JosYT8Kl6LP5pMcVgzwsayQGAz4RrODAhvxbnGCLmmZeAg
    says: '"Type": "management"'
    omits: team-web
  # These two are within the leeway.
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6ImFkYSIsImV4cCI6MTc2NzIyNTU4NSwidCI6IldlYiIsImlhdCI6MTc2NzIyNTUwMCwiZyI6ImRldiJ9.b3flEgyAngQNiQhkPHUsREbcFqKPVdhSZVsXJGThnOYKpgp8LaILRk5FcHKrbVs_62bUwNuVm122XIXmXOLDBw
    says: team-web
    omits: operators
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6ImFkYSIsImV4cCI6MTc2NzIyNjIwMCwidCI6IldlYiIsIm5iZiI6MTc2NzIyNTYzNX0.0LA-7C2VfFkfo1-bkS7ymOdayJdelcZL0Nb95isiCIDjfoZtjpwF0nLs30A3TDx7liAeAli0hc9-YIy0zerHCg
    says: team-web
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6ImFkYSIsImV4cCI6MTc2NzIyNTU3NSwidCI6IldlYiIsImlhdCI6MTc2NzIyNTUwMH0.Vm0qQouEenDcYg-TecdN8VVzb0ioQJM6UQq3ill-AQdcFBTZ1CV3pS-knzEkuNDKndq9xoUbNUzbNb-Tga8yAg
    exit: 1
    says: token is expired
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6ImFkYSIsInQiOiJXZWIiLCJpYXQiOjE3NjcyMjU0MjB9.gKBSHKkt6nqvcxVWOfFrRubp1uhZY7kB7Cz5itVDMVIFisCpg4VHpGygNRpVcwNBzoC9aWUqpWTOvzygcmG5BQ
    exit: 1
    says: token is expired
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6ImFkYSIsImV4cCI6MTc2NzIyNjIwMCwidCI6IldlYiIsIm5iZiI6MTc2NzIyNTY0NX0.1ZvOpqzUZLZMjOhjzm3TWUC-RYxkYF-VajiLjhOESAAO5oVFvRanZqoolRYJH1u7I18pyp_8B9-Ut_SyVqJkDw
    exit: 1
    says: not yet valid
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOlsib3RoZXIiXSwic3ViIjoiYWRhIiwiZXhwIjoxNzY3MjI2MjAwLCJ0IjoiV2ViIiwiaWF0IjoxNzY3MjI1NjAwfQ.bfPaAPPJ-gSdk5_dPRdn75JkeI67ujD7bVEDq1b8aW3v_CdWqQq12Q-IUtDQQ5tKXsEscX9iSOJmFLX9kdUGCg
    exit: 1
    says: invalid audience
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJzdWIiOiJhZGEiLCJleHAiOjE3NjcyMjYyMDAsInQiOiJXZWIiLCJpYXQiOjE3NjcyMjU2MDB9.QhB5fS1Zqsy_RNktmwnbBKnvMruNg3xgTpJjczEsZ2047ikGE5Rbz7gKxyfLY4vxAGfrugIwIAuI4yy3PDjJAQ
    exit: 1
    says: invalid audience
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJvdGhlciIsImF1ZCI6Im5vbWFkIiwic3ViIjoiYWRhIiwiZXhwIjoxNzY3MjI2MjAwLCJ0IjoiV2ViIiwiaWF0IjoxNzY3MjI1NjAwfQ.BGYfPJciMxQwfE1IK9QfABVvB2k28JCUKpo-KL7f6krRymUuLm0BLkVbSFJ4EpVY2lamvf9LNOQGPOrriXIsAw
    exit: 1
    says: invalid JWT issuer
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6ImFkYSIsImV4cCI6MTc2NzIyNjIwMCwidCI6IldlYiIsImlhdCI6MTc2NzIyNTYwMH0.RdltRi4mKeewJO9ymdeC1OzU2gXSEwsuVMbTNLrnrHrj7nPgZwCZteAYWHssmoB1qDPqIJmkxqzrsfJDPffuDQ
    exit: 1
    says: no known key
  - at: 9s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOiJub21hZCIsInN1YiI6ImFkYSIsImV4cCI6MTc2NzIyNjIwMCwidCI6Im5vbmUiLCJpYXQiOjE3NjcyMjU2MDB9.2yyvyeQMuVVAlQNrGB8oitN4AK3Q3ZYk6VFufagHMCaKVRisexjA7bN80DLDIynA9jL-KT-tXLuvjCowSRxnAw
    exit: 1
    says: no role or policy bindings matched
  - at: 9s
    operator: login -json -method rsa -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOlsib3RoZXIiLCJub21hZCJdLCJzdWIiOiJhZGEiLCJleHAiOjE3NjcyMjYyMDAsInQiOiJXZWIiLCJnIjpbImRldiIsIm9wcyJdLCJpYXQiOjE3NjcyMjU2MDB9.378C28hJnwjpJWN9dtUNVuVHFPz1dUf5otRNRtgOP9T0bT7bzG-CZ5DhhZp1M6hsFsc5LCHxeimunBgYYFg2Cw
    exit: 1
    says: invalid algorithm
  - {at: 9.2s, operator: 'operator api -token ${ada} /v1/acl/capabilities', says: read}
  - {at: 9.2s, operator: 'operator api -token ${ada} -X PUT /v1/acl/token/onetime', matches: '"OneTimeSecretID":"([^"]+)"', keep: once}
  - {at: 9.2s, operator: operator api -X PUT /v1/acl/token/onetime, matches: '"OneTimeSecretID":"([^"]+)"', keep: late}
  - {at: 9.2s, operator: operator api -X PUT /v1/acl/token/onetime, matches: '"OneTimeSecretID":"([^"]+)"', keep: early}
  - &exchange {at: 9.4s, operator: operator api /v1/acl/token/onetime/exchange, input: '{"OneTimeSecretID": "${once}"}', says: '${ada}'}
  # The provider replays the ID token of an earlier login, which is right in all but its nonce.
  - {at: 9s, operator: acl auth-method create -name sso -type OIDC -token-locality local -max-token-ttl 1h -config @sso.json}
  - {at: 9s, operator: acl auth-method create -name stranger -type OIDC -token-locality local -max-token-ttl 1h -config @stranger.json}
  - {at: 9.2s, operator: operator api /v1/acl/auth-method/sso, says: redacted, omits: an-example-secret}
  - at: 9.2s
    operator: operator api /v1/acl/oidc/auth-url
    input: '{"AuthMethodName": "sso", "ClientNonce": "a", "RedirectURI": "https://other.test/"}'
    says: is not allowed
  - at: 9.2s
    operator: operator api /v1/acl/oidc/auth-url
    input: '{"AuthMethodName": "sso", "ClientNonce": "a", "RedirectURI": "https://ui.test/"}'
    says: ['https://sso.test/login?client_id=nomad', groups, code_challenge_method=S256]
    matches: 'state=([\w-]+)'
    keep: state
  - &complete
    at: 9.6s
    operator: operator api /v1/acl/oidc/complete-auth
    input: '{"AuthMethodName": "sso", "ClientNonce": "a", "State": "${state}", "Code": "c", "RedirectURI": "https://ui.test/"}'
    says: nonce does not match
  - <<: *complete
    input: '{"AuthMethodName": "sso", "ClientNonce": "b", "State": "${state}", "Code": "c", "RedirectURI": "https://ui.test/"}'
    says: no OIDC request found
  - <<: *complete
    input: '{"AuthMethodName": "stranger", "ClientNonce": "a", "State": "${state}", "Code": "c", "RedirectURI": "https://ui.test/"}'
    says: invalid audience
  # A method keeps what an update does not name, and a deleted rule grants nothing.
  - {at: 9.6s, operator: operator api /v1/acl/auth-method/idp, input: '{"Name": "idp", "MaxTokenTTL": "1m"}'}
  - {at: 9.6s, operator: 'acl binding-rule delete ${rule}'}
  - {at: 10s..11s, restart: server-1}
  - {<<: *exchange, at: 17s, says: Permission denied}
  - {at: 17s, operator: 'node status -token ${ada}'}
  - {at: 17s, operator: 'operator api -token ${ada} /v1/agent/schedulers/config', says: num_schedulers}
  - {at: 17s, operator: operator history -type login, says: [ada, root], omits: '${ada}'}
  - at: 17s
    operator: login -json -method idp -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOlsib3RoZXIiLCJub21hZCJdLCJzdWIiOiJhZGEiLCJleHAiOjE3NjcyMjYyMDAsInQiOiJXZWIiLCJnIjpbImRldiIsIm9wcyJdLCJpYXQiOjE3NjcyMjU2MDB9.378C28hJnwjpJWN9dtUNVuVHFPz1dUf5otRNRtgOP9T0bT7bzG-CZ5DhhZp1M6hsFsc5LCHxeimunBgYYFg2Cw
    says: ['"Name": "JWT-ada"', operators, '"ExpirationTime": "2026-01-01T00:01:17']
  - at: 17s
    operator: login -json -method other -login-token eyJhbGciOiJFZERTQSJ9.eyJpc3MiOiJpZHAiLCJhdWQiOlsib3RoZXIiLCJub21hZCJdLCJzdWIiOiJhZGEiLCJleHAiOjE3NjcyMjYyMDAsInQiOiJXZWIiLCJnIjpbImRldiIsIm9wcyJdLCJpYXQiOjE3NjcyMjU2MDB9.378C28hJnwjpJWN9dtUNVuVHFPz1dUf5otRNRtgOP9T0bT7bzG-CZ5DhhZp1M6hsFsc5LCHxeimunBgYYFg2Cw
    exit: 1
    says: no role or policy bindings matched
  - {at: 21.5s, operator: 'node status -token ${ada}', exit: 1, says: '403'}
  - {at: 22s, clock: server-1, step: 580s}
  - {<<: *exchange, at: 23s, input: '{"OneTimeSecretID": "${early}"}', says: management}
  - {<<: *exchange, at: 30s, input: '{"OneTimeSecretID": "${late}"}', says: Permission denied}
until: 31s
require: [a user logged in]
