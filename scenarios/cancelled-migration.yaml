# A drain ends while the replacement of an outdated allocation is starting. One plan cancels it and begins the update.
name: cancelled-migration
about: The cancelled replacement no longer counts against max_parallel, so the update neither waits nor runs twice.
cluster: {servers: 1, clients: 2}
tasks:
  image shop/api:slow: {healthy_after: 12s}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 20s, drain: client-2, deadline: 10m, for: 30s}
  - {at: 25s, run: jobs/single-instance.nomad}
  - {at: 40s, drain: client-1, deadline: 10m, for: 15s}
  - {at: 45s, run: jobs/single-instance.nomad, vars: {image: "shop/api:slow", update_starts_first: "false"}}
  - {at: 85s, operator: job deployments -latest single, says: successful}
until: 90s
expect:
  - {always: job single live = 2, from: 52s, to: 54s}
  - {always: job single live = 1, from: 57s}
  - {at_the_end: job single serving = 1}
