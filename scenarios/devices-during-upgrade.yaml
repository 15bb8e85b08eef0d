# Clients have devices before all servers can store them.
name: devices-during-upgrade
about: >
  While one server runs a release without devices, no node's devices may enter the log. Once it is upgraded, they appear
  without a restart of any client, and the job that has waited for them is placed.
cluster:
  servers: 3
  clients: 2
  level: 3
  machine: {devices: {nvidia/gpu/T4: {count: 2}}}
timeline:
  - {at: 5s, upgrade: 2 random servers, level: 0, each: 4s}
  - {at: 20s, run: jobs/one-gpu.nomad, count: 4}
  - {at: 50s, operator: job status one-gpu, exit: 0, says: missing devices}
  - {at: 60s, upgrade: servers, level: 0, each: 4s}
until: 80s
settle: 4m
expect:
  - {job: one-gpu, running: 4}
require: [a command of a newer level was written]
