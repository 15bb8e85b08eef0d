# Clients forward DNS queries to two name servers, which fail, hang and recover.
name: dns-recursors
about: >
  Each query gets one answer, also when all name servers fail or the resolver repeats it. A client warns of that.
cluster:
  servers: 1
  clients: 4
  config: {client: {dns: {enabled: true, recursors: [10.9.0.1, 10.9.0.2], allow_from: [10.0.0.0/24]}}}
timeline:
  - {at: 21s, run: jobs/hello.nomad, count: 4}
  - {at: 25s, trouble: dns, fails: 100%, for: 60s}
  - {at: 86s, trouble: dns, hangs: 50%, fails: 20%, for: 30s}
  - at: 120s
    on: client-1
    operator: operator metrics -format=prometheus
    matches: 'client_dns_queries\S* [1-9]'
until: 121s
expect:
  - {logs: failed to forward a query}
require: [a DNS query was forwarded]
