# An intruder sends jobs and Raft messages to the servers, without TLS or with the wrong certificate.
name: intruders
about: >
  The cluster uses TLS, and each certificate names a role and a region. The servers must reject everything that the
  intruder sends, and no job may be affected.
cluster:
  servers: 3
  clients: 3
  config:
    tls: {rpc: true, verify_server_hostname: true, ca_file: ca.pem, cert_file: agent.pem, key_file: agent-key.pem}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 6}
  - {at: 40s, crash: leader, for: 5s}
nemeses:
  - {rate: 1/s, from: 5s, intrude: 1 random server}
until: 90s
settle: 2m
expect:
  - {job: fleet, running: 6}
