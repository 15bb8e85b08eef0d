# A client that is cut off from the servers still restarts its own allocation when an operator asks it.
name: own-allocation-without-servers
about: >
  An operator who logs in to a machine during an outage needs its tasks' logs and restarts most.
cluster: {servers: 1, clients: 1}
timeline:
  - {at: 10s, run: jobs/hello.nomad, count: 1}
  - {at: 25s, operator: "job allocs -t '{{(index . 0).ID}}' hello", keep: alloc}
  - {at: 26s, partition: client-1 | rest, for: 10s}
  - {at: 27s, on: client-1, operator: "operator api -X PUT /v1/client/allocation/${alloc}/restart", says: "{}", omits: error}
until: 40s
expect:
  - {job: hello, running: 1}
require: [an allocation was placed]
