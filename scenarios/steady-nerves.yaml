# A bad network or a busy processor deposes no leader and replaces no task, with default timers.
name: steady-nerves
about: >
  Short outages must not come from false alarms (Dadgar et al., "Lifeguard", 2018).
cluster: {servers: 3, clients: 4, tls: true, acls: true}
swarm:
  draw:
    cluster.shape: [separate, combined]
  faults: 1
timeline:
  - {at: 20s, run: jobs/hello.nomad, count: 8}
  - {at: 20s, run: jobs/site-web.nomad}  # its nodes send quick heartbeats
nemeses:
  - {rate: 60/m, budget: 1, from: 40s, keep_quorum: false, flaky: "100% of links of rest", latency: 300ms}
  - {rate: 60/m, budget: 1, from: 40s, keep_quorum: false, loss: 5%}
  - {rate: 60/m, budget: 1, from: 40s, keep_quorum: false, slow: rest, by: 20ms}
until: 5m
expect:
  - {count_of: leader elected, is: 0, from: 40s}
  - {count_of: allocation placed, is: 0, from: 40s}
  - {always: job web serving = 3, from: 40s}
require: [an allocation was placed]
