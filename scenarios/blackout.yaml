# All machines in a busy datacenter lose power at once and restart in random order.
name: blackout
about: >
  Acknowledged writes must survive when every server restarts from disk (Raft paper 5.1; etcd#6378 and etcd#14143 show
  how a power loss damages a log).
cluster: {servers: 3, clients: 4}
disks: {sync: 1ms..20ms}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 8}
  - {every: 200ms..900ms, from: 14s, to: 20s, run: jobs/fleet.nomad, id: "w*", count: 1}
  - {at: 20s, power_loss: servers + clients, for: 3s}
  - {at: 40s, power_loss: servers, for: 2s}
until: 50s
settle: 7m
expect:
  - {job: fleet, running: 8}
  - {eventually: leader elected, within: 20s, from: 24s}
require: [a server restarted, a leader died, a server that had voted restarted in the term of its vote]
