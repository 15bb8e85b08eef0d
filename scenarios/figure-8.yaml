# Leaders crash right after writing entries that are not yet replicated, then restart and are elected again.
name: figure-8
about: >
  Raft paper, figure 8: an entry of an earlier term that is on a majority may still be lost; only an entry of the leader's
  own term commits by counting (5.4.2, logcabin#44).
cluster: {servers: 3..5, clients: 1}
disks: {sync: 1ms..30ms}
timeline:
  - {every: 50ms..400ms, from: 5s, to: 22s, run: jobs/fleet.nomad, id: "w*", count: 1}
nemeses:
  - {when: entries appended, odds: 4%, power_loss: it, for: 200ms..2s, budget: 30, from: 6s, to: 22s}
  - {rate: 10/m, partition: "leader + 1 random server | rest", for: 300ms..2s, from: 6s, to: 22s}
until: 24s
settle: 6m
require:
  - a server died with entries on their way to the disk
  - a leader was elected with entries of earlier terms uncommitted
