# Several schedulers plan for the same room at once, and the leader counts the rejections of that node.
name: rejected-plans
about: >
  With plan_rejection_tracker, a node whose plans are rejected too often becomes ineligible. It stays so across a restart, until
  an operator changes that.
cluster:
  servers: 1
  clients: 1
  machine: {memory_mb: 1000}
  config: server.hcl
files:
  server.hcl: |
    server {
      num_schedulers = 4
      plan_rejection_tracker {
        enabled        = true
        node_threshold = 2
      }
    }
hosts: {compute: 200ms..300ms}
timeline:
  - {at: 22s, times: 4, run: jobs/hello.nomad, id: "large*", memory_mb: 600}
  - &node {at: 26s, on: client-1, operator: "node status -self -verbose", matches: 'Eligibility += ineligible', says: rejection}
  - {at: 27s..29s, restart: client-1}
  - {<<: *node, at: 40s}
  - {at: 41s, on: client-1, operator: node eligibility -self -enable}
  - {at: 42s, run: jobs/hello.nomad}
until: 45s
expect:
  - {job: hello, running: 1}
require: [a plan was rejected for a node]
