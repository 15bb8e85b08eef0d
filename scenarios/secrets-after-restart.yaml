# An agent restarts while its secret provider hangs: its tasks, their files and their services stay as they are.
name: secrets-after-restart
about: >
  Secrets are not on the disk. Templates that read them have to wait until they are loaded, services must not, and the node
  must not register without its provider, or the servers stop its system tasks.
cluster:
  servers: 1
  clients: 1
  machine: {files: {/var/lib/nomad/common_plugins/secrets/sim: 1.0.0}}
timeline:
  - {at: 10s, run: jobs/secrets-everywhere.nomad}
  - {at: 55s, trouble: secrets, hangs: 100%, for: 100s}
  - {at: 60s, crash: client-1, for: 100ms..3s}
  - {every: 2s, from: 50s, to: 200s, operator: service info watcher, says: colour=green}
until: 210s
expect:
  - {always: tasks running = 1, from: 50s, to: 210s}
require: [a task started with secrets, a restarted client looked for its tasks]
