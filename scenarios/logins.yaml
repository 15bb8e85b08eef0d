# Users log in while the identity provider is slow, fails or hangs, and leaders change. Each gets a token or an error.
name: logins
about: A server fetches the provider's keys while the request waits. No such call may hold up the server or outlive its request.
include: parts/logins.yaml
cluster: {servers: 3}
nemeses:
  - {rate: 4/m, trouble: identity, takes: 0s..20s, fails: 0%..50%, loses_answer: 0%..30%, hangs: 50%..100%, for: 5s..60s, from: 25s}
  - {rate: 2/m, crash: leader, for: 1s..5s, from: 30s}
until: 3m
require: [an HTTP call timed out, a user logged in]
