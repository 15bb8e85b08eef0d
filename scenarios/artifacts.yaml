# Artifacts that come in slowly, or fail, on clients that die while they fetch.
name: artifacts
about: >
  A task that starts with half of its files fails in ways that nobody connects with a download. What failed is fetched
  again, what an agent died over too, and the task starts when all of it is there.
cluster: {servers: 3, clients: 3}
tasks:
  release/program: {fetches_in: 0s..5s, fails_to_fetch: 20%}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 6s, run: jobs/release.nomad}
  - {every: 3s..8s, from: 7s, to: 40s, crash: 1 random client, for: 200ms..3s}
until: 45s
settle: 4m
expect:
  - {job: release, running: 3}
require: [an artifact was fetched, an artifact could not be fetched, a restarted client looked for its tasks]
