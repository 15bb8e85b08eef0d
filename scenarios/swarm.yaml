# Each seed uses a different cluster size, different limits and a different subset of the nemeses.
name: swarm
about: >
  Swarm testing (Groce et al., ISSTA'12): a run with only some kinds of faults reaches deeper states than a run with all
  of them. Limits also vary: small logs, slow and fast clocks, and few schedulers.
include: parts/storm.yaml
cluster: {clients: 1..3}
timeline:
  - {every: 300ms..2s, from: 4s, to: 30s, run: jobs/fleet.nomad, id: "w*", count: 1..2}
nemeses:
  - {rate: 8/m, expensive: 1 random server, from: 5s, to: 30s}
swarm:
  nemeses: 60%
  faults: 1..4
  draw:
    cluster.servers: [1, 2, 3, 4, 5]
    cluster.log_segment: [8KiB, 64KiB, 1MiB]
    cluster.append_entries: [1, 2, 64]
    cluster.append_bytes: [1, 2KiB, 1MiB]
    cluster.config.raft_multiplier: [1, 1, 3]
    cluster.config.num_schedulers: [1, 2, 4]
    network.loss: [0%, 1%, 20%]
    network.latency: [100us..1ms, 1ms..30ms, "pareto(2ms, 1.5)"]
    disks.sync: [100us..1ms, 1ms..40ms]
    hosts.step: [10ns, 1us]
until: 32s
settle: 6m
require: [a leader was elected, an entry was committed]
