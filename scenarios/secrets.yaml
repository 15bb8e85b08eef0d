# Tasks get their secrets despite a missing variable, a Vault outage, faulty providers, and agent and leader crashes.
name: secrets
about: >
  nomad#28237, #28212: a task restarted without its secrets, and services did not see them. A failing provider prints
  the secret before it exits, and that output must not appear in any event.
cluster:
  servers: 3
  clients: 3
  vault: true
  rsa: true
  machine: {files: {/var/lib/nomad/common_plugins/secrets/sim: 1.0.0}}
tasks:
  keeper/worker: {runs: 20s..60s, exit_code: 1}
timeline:
  - {at: 10s, run: jobs/with-secrets.nomad}
  - {at: 30s, operator: var put nomad/jobs/keeper password=top-secret-first, exit: 0}
  - {at: 25s, vault: away, for: 10s..20s}
  - {at: 28s, trouble: secrets, fails: 30%, loses_answer: 30%, for: 10s}
  - {every: 40s..80s, from: 60s, to: 5m, vault: away, for: 1s..30s}
  - {every: 60s..120s, from: 60s, to: 5m, trouble: secrets, takes: 0s..5s, fails: 20%, hangs: 50%, for: 10s..80s}
  - {every: 20s..50s, from: 35s, to: 5m, crash: 1 random client, for: 100ms..5s}
  - {every: 60s..90s, from: 35s, to: 5m, crash: leader, for: 1s..10s}
  - {at: 2m, run: jobs/with-secrets.nomad, memory_mb: 128}
  - {at: 3m, reboot: 1 random client, for: 1s..10s}
until: 8m
settle: 6m
expect:
  - {always: tasks running = 0, from: 0s, to: 29s}
  - {job: keeper, running: 2}
require: [a task started with secrets, a restarted client looked for its tasks]
