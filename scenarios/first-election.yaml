# Three new servers discover each other, elect a leader and accept a job.
name: first-election
about: The first minute of every cluster (raft paper 5.2; bootstrap_expect).
cluster: {servers: 3, clients: 3}
network: {latency: 200us..2ms}
timeline:
  - {at: 10s, run: jobs/fleet.nomad, count: 6}
until: 1m
settle: 1m
expect:
  - {job: fleet, running: 6}
require: [a leader was elected, an allocation was placed]
