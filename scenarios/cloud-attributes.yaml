# The metadata service is late at boot and fails during restarts, while a system job depends on its attributes.
name: cloud-attributes
about: >
  A client retries until the metadata service answers, and keeps the attributes across restarts, because the servers
  stop a system task whose node loses them. The third client is in the cloud too, but its configuration does not say so.
cluster:
  servers: 1
  clients:
    - count: 2
      machine: {cloud: aws}
      config: {client: {cloud: aws}}
    - count: 1
      machine: {cloud: aws}
timeline:
  - {at: 0s, trouble: metadata, fails: 100%, for: 12s}
  - {at: 10s, run: jobs/system-on-demand.nomad}
  - {at: 12s, trouble: metadata, fails: 5%, takes: 1ms..200ms, for: 10s}
  - {at: 65s, trouble: metadata, hangs: 50%, fails: 50%, for: 50s}
  - {at: 70s, crash: client-1, for: 100ms..3s}
  - {at: 80s, restart: client-2}
  - {at: 90s, restart: client-3}
until: 150s
expect:
  - {always: tasks running = 2 and count of allocation placed <= 2, from: 64s, to: 150s}
require: [a restarted client looked for its tasks]
