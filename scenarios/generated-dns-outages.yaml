# Generated jobs resolve each other's services by DNS while agents stop and machines die.
name: generated-dns-outages
about: >
  A name must go on resolving while its asker's agent does not run, and while its last instance is unreachable. The
  lists of services must leave out machines that are silent or have shut down.
include: parts/generated.yaml
cluster: {config: {client: {dns: {enabled: true}}}}
workload:
  steps: 10..16
  from: 20s
  types: [service, service, service, system]
  with: [health]
visitors:
  names: {service: "gen-*", via: dns, every: 1s}
  files: {service: "gen-*", via: template}
nemeses:
  - {rate: 2/m, crash: 1 random client, for: 100ms..15s, from: 40s}
  - {rate: 1/m, stop_agent: 1 random client, for: 2s..40s, from: 40s}
  - {rate: 1/m, power_loss: 1 random client, for: 20s..2m, from: 50s}
  - {rate: 1/m, reboot: 1 random client, for: 10s..1m, from: 50s}
  - {rate: 1/m, chance: 50%, crash: servers, for: 5s..30s, from: 40s}
until: 180s
require: [a DNS standby named an instance, a DNS answer named a last known instance]
