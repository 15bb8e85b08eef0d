# More servers than bootstrap_expect start at almost the same time, while gossip is slow.
name: bootstrap-race
about: >
  Five servers have bootstrap_expect = 3. Servers that have seen three peers and servers that have seen five must not
  both bootstrap, because two of three and three of five are separate majorities. HashiCorp's Nomad has this race.
cluster: {servers: 5, clients: 1, config: {bootstrap_expect: 3}}
network: {latency: 1ms..400ms, loss: 0%..10%}
timeline:
  - {every: 100ms..500ms, from: 10ms, to: 6s, partition: 40% of links of servers, for: 100ms..1s}
  - {every: 500ms..2s, from: 100ms, to: 15s, partition: "a minority of servers | rest", for: 200ms..3s}
  - {at: 40s, run: jobs/fleet.nomad, count: 2}
until: 1m
settle: 2m
expect: [{job: fleet, running: 2}]
require: [a leader was elected]
