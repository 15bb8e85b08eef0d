# A service of one instance is updated and drained without a gap, and a database waits for its replacement's downloads.
name: start-before-stop
about: >
  A version that never serves, or whose image does not exist, must not cost the instance that runs. Leaders crash while
  both allocations exist.
cluster: {servers: 3, clients: 2}
images:
  shop/db:2: {pulls_in: 15s}
  shop/db:typo: {missing: true}
tasks:
  db: {fetches_in: 10s}
  image shop/api:slow: {starts_in: 1s..3s, healthy_after: 3s..8s}
  image shop/api:deaf: {never_healthy: true}
workload: {steps: 0, rest: 0s}
timeline:
  - {at: 45s, operator: job run jobs/single-instance.nomad, exit: 0}
  - {at: 65s, drain: client-1, deadline: 10m, for: 25s}
  - {at: 67s, crash: leader, for: 500ms..4s}
  - {at: 95s, drain: client-2, deadline: 10m, for: 25s}
  - {at: 97s, crash: leader, for: 500ms..4s}
  - {at: 125s, operator: job plan -var image=shop/api:slow jobs/single-instance.nomad, exit: 1, says: 1 start before stop}
  - {at: 126s, operator: job run -var image=shop/api:slow jobs/single-instance.nomad, exit: 0}
  - {at: 127s, operator: job run jobs/slow-database.nomad, exit: 0, says: the ephemeral disk is passed on}
  - {at: 155s, operator: job run -var image=shop/api:deaf jobs/single-instance.nomad, exit: 1, says: rolling back}
  - {at: 156s, operator: job run -var image=shop/db:typo jobs/slow-database.nomad, exit: 1, says: rolling back}
  - {at: 234s, operator: job plan -var image=shop/db:2 jobs/slow-database.nomad, exit: 1, says: 1 stop before start}
  - {at: 235s, operator: job run -var image=shop/db:2 jobs/slow-database.nomad, exit: 0}
until: 275s
expect:
  - {always: job single serving >= 1, from: 64s}
  - {always: job db serving >= 1, from: 154s, to: 260s}
  - {always: job db serving >= 1, from: 266s}
  - {always: job db serving <= 1}
  - {job: single, running: 1}
  - {job: db, running: 1}
require: [a leader died, an artifact was fetched]
