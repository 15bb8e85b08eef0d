# On a host with legacy options and no CNI plugins, the container engine creates group networks, and calls to it fail.
name: engine-bridge
about: >
  The container that holds a group's network is created for the first task and removed after the last, even if engine
  calls fail. An image pull is cancelled when it times out or its job stops.
cluster:
  servers: 1
  clients: 1
  machine: {networks: false}
  config:
    client: {options: {docker.cleanup.image.delay: 30s, docker.privileged.enabled: "true", docker.caps.allowlist: "chown,kill"}}
    telemetry: {publish_allocation_metrics: true, collection_interval: 10s}
images:
  shop/huge:1: {pulls_in: 1h}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 55s, run: jobs/engine-bridge.nomad}
  - {at: 55s, run: jobs/huge-image.nomad}
  - {at: 70s, operator: node status -self -stats, on: client-1, says: Allocation Resource Utilization}
  - {at: 100s, stop: huge}
  - {at: 110s, trouble: engine, fails: 30%, loses_answer: 30%, for: 60s}
  - {every: 12s, from: 110s, to: 170s, run: jobs/engine-bridge.nomad, memory_mb: 64..128}
  - {at: 5m, stop: bridged}
until: 310s
expect:
  - {always: tasks running = 2, from: 68s, to: 109s}
  - {at_the_end: tasks running = 0}
  - {job: huge, running: 0}
require: [a container started, a job was stopped]
