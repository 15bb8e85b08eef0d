# Generated jobs resolve each other's services by DNS, with and without ACLs, while checks fail and faults occur.
name: generated-dns
about: >
  Answers must follow the serving instances, also when the task whose identity the client uses is stopped.
include: parts/generated.yaml
cluster: {config: {client: {dns: {enabled: true}}}}
workload:
  steps: 16..24
  from: 60s
  types: [service, service, system, batch]
  with: [health]
  without: [cut, new_leader]
visitors:
  names: {service: "gen-*", via: dns, every: 1s}
nemeses:
  - {rate: 2/m, chance: 40%, crash: 1 random client, for: 100ms..5s, from: 150s}
  - {rate: 2/m, chance: 40%, partition: leader | rest, for: 1s..20s, from: 150s}
until: 210s
require: [a DNS answer named an instance, a DNS query was forwarded, a DNS query was refused]
