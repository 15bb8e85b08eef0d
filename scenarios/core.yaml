# Some faults are permanent. A majority of the servers and some of the clients must continue without the others.
name: core
about: >
  Based on TigerBeetle's liveness mode, which found a livelock that healing every fault had hidden. Leaders that
  permanently could not send or receive stalled Consul, CockroachDB and Cloudflare's etcd (consul#54, cockroach#104042,
  the outage of November 2020).
cluster: {servers: 3..5, clients: 8, config: {failover_heartbeat_ttl: 30s}}
network: {latency: 500us..5ms, loss: 1%}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 8}
nemeses:
  - {rate: 6/m, from: 15s, crash: 1 random server, for: 1s..10s}
  - {rate: 6/m, from: 15s, partition: "a minority of servers | rest", for: 2s..10s}
  - {rate: 4/m, from: 15s, partition: "leader -> rest", for: 1s..8s}
  - {rate: 4/m, from: 15s, pause: 1 random server, for: 1s..5s}
  - {rate: 4/m, from: 15s, crash: 1..2 random clients, for: 1s..20s}
until: 75s
settle: 4m
liveness: {clients: 50%..100%}
require: [a leader was deposed]
