# A batch allocation reconnects and its replacement is stopped. A drain's deadline then ends its work for good.
name: drain-after-reconnect
about: The allocation still names its stopped replacement as its successor, but it holds the instance again (ONCE).
cluster: {servers: 1, clients: 2, config: {min_heartbeat_ttl: 2s, heartbeat_grace: 2s}}
tasks:
  render: {runs: 1h}
workload: {steps: 0}
timeline:
  - {at: 15s, drain: client-2, for: 10s}
  - {at: 20s, run: jobs/patient-batch.nomad}
  - {at: 30s, partition: client-1 | rest, for: 16s}
  - {at: 70s, drain: client-1, deadline: 2s}
until: 100s
expect:
  - {always: job render running = 0, from: 85s}
