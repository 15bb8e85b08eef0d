# Templates are written to slow disks, and clients crash during the writes.
name: templates
about: >
  A task that starts before its templates are on disk reads no configuration, or that of the previous version. The
  client must wait for the write, not only for rendering.
cluster: {servers: 3, clients: 3}
tasks:
  settings/program: {writes_in: 0s..2s}
timeline:
  - {at: 6s, run: jobs/settings.nomad}
  - {every: 4s..8s, from: 10s, to: 40s, run: jobs/settings.nomad, memory_mb: 16..64}
  - {every: 3s..8s, from: 7s, to: 40s, crash: 1 random client, for: 200ms..3s}
until: 45s
expect:
  - {job: settings, running: 3}
  - {never: allocation failed}
require: [a template was written, a restarted client looked for its tasks]
