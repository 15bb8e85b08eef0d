# Included by other scenarios: the ACL settings that generated API users need.
cluster:
  config:
    num_schedulers: 1
    acl:
      enabled: true
      replication_token: 6f1a1c4e-0000-4000-8000-7a1f00000001
      token_min_expiration_ttl: 5s
      token_ttl: 5s
network: {latency: 200us..5ms}
settle: 5m
