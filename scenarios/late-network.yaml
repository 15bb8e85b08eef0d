# Clients start before their network is up, and then have another address.
name: late-network
about: >
  The nodes must get their addresses without a second restart. Allocations with ports on the old addresses are replaced, and
  tasks that asked the DNS server there resolve services again.
cluster:
  servers: 1
  clients: 3
  config:
    client: {dns: {enabled: true, recursors: [10.0.0.53]}}
    plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}
timeline:
  - {at: 20s, run: jobs/dns.nomad}
  - {at: 70s, new_address: 2 random clients, late: 1s..8s}
until: 160s
require:
  - a DNS answer named an instance
