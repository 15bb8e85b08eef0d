# Everything that a client depends on is away for a short time. Then nothing happens for a quarter of an hour.
name: quiet-after-faults
about: A timer that an outage has set must end with that outage, or it restarts a healthy task minutes later.
cluster:
  servers: 1
  clients: 1
  consul: true
  vault: true
  config: {plugin: {nomad-driver-podman: {config: {gc: {container: true}}}}}
consul_keys: {colour: red}
images: {"*": {present: true}}
timeline:
  - {at: 10s, run: jobs/steady.nomad}
  # The agent restarts during the task's shutdown_delay.
  - {at: 30s, operator: job restart -yes -task worker steady}
  - {at: 33s, restart: clients}
  - {at: 50s, engine_restart: clients, live_restore: true, for: 2s..40s}
  - {at: 50s, consul_away: clients, for: 2s..40s}
  - {at: 50s, vault: away, for: 2s..20s}
  - {at: 100s, engine_hang: clients, for: 2s..40s}
  - {at: 100s, disk_full: clients, for: 2s..20s}
  - {at: 150s, partition: clients | servers, for: 1s..5s}
until: 17m
expect:
  - {always: tasks running = 3, from: 49s}
  - {count_of: allocation running, is: 0, from: 49s}
require: [the container engine could not be reached]
