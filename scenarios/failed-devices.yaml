# A job is registered while all devices are unhealthy. It waits, and gets the devices that it prefers when they recover.
name: failed-devices
about: A node's class does not change with the health of its devices, so nothing else tells the scheduler to try again.
cluster:
  servers: 1
  clients: 1
  machine:
    devices:
      nvidia/gpu/A100: {count: 4, attributes: {memory: 40 GiB}}
      nvidia/gpu/T4: {count: 3, attributes: {memory: 16 GiB}}
  config: {min_heartbeat_ttl: 2s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, plugin_fault: client-1, how: no_start, for: 10s}
  - {at: 25s, run: jobs/inference.nomad}
  - {at: 40s, stop: inference}
  - {at: 50s, run: jobs/inference.nomad}
until: 60s
expect:
  - {always: tasks running = 0, to: 29s}
  - {job: inference, running: 2}
require: [a node reported an unhealthy device, a task started with devices]
