# Artifact downloads are slow or fail, and clients crash during them.
name: artifacts
about: >
  A task that starts with missing files fails in ways that are hard to trace to a download. Failed and interrupted
  downloads are retried, and the task starts only after all of them have finished.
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
