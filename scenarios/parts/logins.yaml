# Included by other scenarios: an identity provider, and a user who logs in with a token that it signed. The private key
# was discarded.
cluster:
  config: {acl: {enabled: true, replication_token: 6f1a1c4e-0000-4000-8000-7a1f00000001}}
sites:
  https://login.test/keys:
    text: '{"keys":[{"kty":"RSA","kid":"1","e":"AQAB","n":"7RGyaYZlcFNoSibmXO8GxRt4aZK8-q2-IafBguHH1y6W0CgmkmpX3CVwA82iB-M2VvLAnasACGrRah-GSs_F8ABKosZ7ZJHT0ioGaliSL9k7RBfhxX6Smuzri9CrtQigrDw5i66PobRPnbCsMxJm6vwnayFhDu4J247qU0J2jmAYHokHybBw69hRifunQGIsX_odZOKN778Nzi40I8owH7OI3Z5VbjD9mIp1ej9rqPwYSSWxqYVA8AeSbH0VpepLY0oLhEjTzgTclFcfec1J9zqv37ExPUsT9nQ-_R9zYY7oUb5rjikA3pWv8hcDuNiIWwvG7w3cwNUF1Dj_mrAbJw"}]}'
timeline:
  - {at: 20s, operator: acl bootstrap first.token, exit: 0}
  - {at: 22s, operator: acl policy apply reads reads.policy.hcl, exit: 0}
  - {at: 22s, operator: acl auth-method create -name idp -type JWT -token-locality local -max-token-ttl 1h -config @login.method.json, exit: 0}
  - {at: 24s, operator: acl binding-rule create -auth-method idp -bind-type policy -bind-name reads, exit: 0}
  - every: 3s..10s
    from: 26s
    may_fail: true
    says: reads
    operator: login -method idp -login-token eyJhbGciOiJSUzI1NiIsImtpZCI6IjEifQ.eyJzdWIiOiJhZGEiLCJhdWQiOiJub21hZCIsIm5iZiI6MTAwMDAwMDAwMCwiaWF0IjoxMDAwMDAwMDAwLCJleHAiOjQxMDI0NDQ4MDB9.Sf8j8t2_ALeSvGeS_U6Rmor2iGrNyNzXCJJdrMdCujGCAhU8f7i_Kh1qe8eMF5Xp2ok_9pzAxQNOj7d1g9e1J1cozaQ2QVQ0GGtlUO256ysENq9yALNal9hbvTp2V5IhgoU4e2PbeNIZO_ttc39giBSCG2Rth5g4RViYtip4nWQ3ygHNNvF2q2l6NYkX6hzvHB9uwpxGKqRVrcCkeimDbk60kYiaPiaUC8nDomuwLaBP8ppLX6F4_DVh_JcbBHyIOEPbR_tO3hIGdJUO8YQ2IA-4Eqmc87G3r_u-9fnXilEYdPOteLNdxn0VPOyYRYqK4zO5bc58HBUQHWS0C8s1Ew
