# Tasks of each driver and network mode resolve services while the server is down and the clients restart.
name: dns-outage
about: >
  A client must answer from its stored copy, even for names that no task has asked for, and must follow the servers
  again when they return.
cluster:
  servers: 1
  clients: 3
  config:
    client: {dns: {enabled: true, recursors: [10.0.0.53, 10.0.0.54]}}
    acl: {enabled: true, replication_token: 6f1a1c4e-0000-4000-8000-7a1f00000001}
    plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}
timeline:
  - {at: 15s, operator: acl bootstrap parts/first.token}
  - {at: 30s, run: jobs/dns.nomad}
  - {at: 85s, operator: job scale -detach dns host 2}
  - {at: 110s, crash: server-1, for: 40s}
  - {at: 120s..130s, crash: 2 random clients, for: 1s..3s}
  - {at: 112s, trouble: dns, fails: 50%, for: 30s}
  - {at: 119s, trouble: namespaces, fails: 50%, for: 20s}
  - {at: 119s, trouble: dns_port, fails: 100%, for: 20s}
  - {at: 230s, operator: job scale -detach dns bridge 1}
until: 255s
require:
  - a DNS answer named an instance
  - a DNS query was answered while the servers were away
  - a client reported that its DNS port is taken
