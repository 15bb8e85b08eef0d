# Services with short names and closed ports have bad days while they are released, scaled and drained.
name: generated-private
about: >
  The rules are in the kernel, so they outlive the agent that wrote them. They must not outlive their instances, and
  they must be back before a task starts after a reboot.
include: parts/private-site.yaml
cluster: {clients: 3..4}
network: {latency: 200us..5ms}
timeline:
  - {at: 50s..70s, chance: 20%, power_loss: servers + clients, for: 2s..20s}
  - {at: 50s..100s, chance: 40%, run: jobs/private-api.nomad, memory_mb: 100..200}
  - {at: 50s..100s, chance: 40%, times: 1..2, run: jobs/private-api.nomad, count: 2..5}
  - {at: 50s..100s, chance: 20%, run: jobs/site-db.nomad, memory_mb: 100..200}
  - {at: 50s..100s, chance: 20%, run: jobs/private-caller.nomad, memory_mb: 100..200}
  - {at: 50s..100s, chance: 15%, drain: 1 random client, for: 30s..60s}
nemeses:
  - {rate: 3/m, budget: 2, from: 50s, stop_agent: leader, for: 1s..70s}
  - {rate: 3/m, budget: 2, from: 50s, stop_agent: 1 random client, for: 1s..70s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, stop_agent: 1 random client, for: 30s..70s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, crash: 1 random client, for: 1s..60s}
  - {rate: 3/m, budget: 1, from: 50s, power_loss: leader, for: 2s..60s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, power_loss: 1 random client, for: 2s..60s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, reboot: 1 random client, for: 5s..40s}
  - {rate: 3/m, budget: 1, from: 50s, partition: leader | 1 random follower, for: 10s..70s}
  - {rate: 3/m, budget: 1, from: 50s, partition: leader | 1 random client, for: 10s..70s}
  - {rate: 3/m, budget: 1, from: 50s, partition: 1 random client | rest, for: 5s..60s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, disk_full: 1 random client, for: 20s..70s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, disk_hang: 1 random client, for: 20s..70s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, disk_hang: leader, for: 20s..70s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, chance: 50%, disk_full: servers + clients, for: 20s..70s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, chance: 50%, disk_hang: servers + clients, for: 20s..70s}
  - {rate: 3/m, budget: 1, from: 50s, keep_quorum: false, no_descriptors: 1 random client, for: 20s..70s}
  - {rate: 3/m, budget: 1, from: 50s, pause: leader, for: 2s..40s}
  - {rate: 4/m, budget: 3, from: 50s, out_of_memory: 1 random client}
  - {rate: 3/m, budget: 2, from: 50s, fail_checks: api, for: 5s..30s}
swarm:
  faults: 1..4
  draw:
    cluster.shape: [combined, combined, separate]
    cluster.config.client: [{stop_grace: 5m}, {stop_grace: 5m}, {}]
    cluster.tls: [false, true]
    cluster.acls: [false, true]
until: 140s
require:
  - a visitor was served by way of a short name
  - a visitor was served by an instance whose agent was stopped
