# Tasks start and stop in lifecycle order despite crashes, and all of them stop when the leader task exits.
name: lifecycle
about: >
  Checks "lifecycle" and "leader" in the job specification: prestart tasks run first, sidecars alongside the main tasks,
  poststart tasks once those are running, and poststop tasks last. A restarted agent resumes at the same point.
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
