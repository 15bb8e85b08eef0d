# An agent restarts, and its system job, which needs Vault, keeps running.
name: system-job-after-restart
about: >
  The servers stop a system task whose node registers without the attribute vault.version. So a restarted client
  registers with the attributes that it saved, whether Vault is slow or down.
cluster: {servers: 1, clients: 1, vault: true}
timeline:
  - {at: 10s, run: jobs/system-with-vault.nomad}
  - {at: 35s, trouble: vault, takes: 500ms..1s, for: 50s}
  - {at: 40s, crash: client-1, for: 100ms..3s}
  - {at: 60s, restart: client-1}
  - {at: 90s, trouble: vault, fails: 100%, for: 25s}
  - {at: 95s, restart: client-1}
until: 130s
expect:
  - {always: tasks running = 1 and count of allocation placed <= 1, from: 39s, to: 130s}
require: [a restarted client looked for its tasks]
