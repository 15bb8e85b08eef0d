# Tasks of a group begin and end in their order, whatever dies meanwhile, and all of them end when their leader has.
name: lifecycle
about: >
  The job specification's "lifecycle" and "leader": prestart tasks first, sidecars beside the others, poststart tasks when
  these run, poststop tasks after all. An agent that was killed in between goes on where the order was.
cluster: {servers: 3, clients: 3}
tasks:
  crew/prepare: {runs: 200ms..3s}
  crew/log-shipper: {starts_in: 0s..1s, stops_in: 10ms..2s}
  crew/work: {runs: 2s..8s, starts_in: 0s..1s}
  crew/helper: {starts_in: 0s..1s, stops_in: 10ms..2s}
  crew/announce: {runs: 100ms..1s}
  crew/tidy: {runs: 100ms..2s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 6s, run: jobs/crew.nomad}
  - {every: 2s..6s, from: 7s, to: 30s, crash: 1 random client, for: 200ms..3s}
until: 35s
expect:
  - {job: crew, complete: 3}
  - {never: allocation failed}
require: [a task started after its prestart tasks, a poststart task started, a poststop task started after all others]
