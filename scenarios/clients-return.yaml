# All servers are down for a while. Clients with long heartbeat intervals must receive new work soon after their return.
name: clients-return
about: >
  A client waited 30 to 60 seconds after its blocking query had failed on every server. In a large cluster, heartbeats
  are minutes apart, so nothing ended that wait early.
cluster: {servers: 3, clients: 12, config: {min_heartbeat_ttl: 120s}}
timeline:
  - {at: 15s, run: jobs/fleet.nomad, count: 12}
  - {at: 30s, crash: servers, for: 15s}
  - {at: 50s, run: jobs/fleet.nomad, id: later, count: 12}
until: 70s
expect:
  - {eventually: job later running >= 12, from: 50s, within: 10s}
  - {never: nodes down > 0}
  - {job: fleet, running: 12}
require: [a server restarted, a leader died]
