# New versions start slowly, crash, fail their check, ignore SIGTERM or have no image. Bad versions are rolled back.
name: bad-versions
about: How a task behaves depends on its job's version or on its image, and one instance keeps running through all of it.
cluster: {servers: 3, clients: 3}
images:
  shop/api:typo: {missing: true}
tasks:
  api@0: {ignores: [SIGTERM]}
  image shop/api:slow: {starts_in: 1s..3s, healthy_after: 3s..8s}
  image shop/api:crashes: {runs: 500ms, exit_code: 1}
  image shop/api:deaf: {never_healthy: true}
  image shop/api:hungry: {memory_mb: 900}
timeline:
  - {at: 58s, operator: job run jobs/versions.nomad, exit: 0}
  - {at: 80s, operator: job run -var image=shop/api:slow jobs/versions.nomad, exit: 0}
  - {at: 140s, operator: job run -var image=shop/api:crashes jobs/versions.nomad, exit: 1, says: rolling back}
  - {at: 230s, operator: job run -var image=shop/api:deaf jobs/versions.nomad, exit: 1, says: rolling back}
  - {at: 350s, operator: job run -var image=shop/api:typo jobs/versions.nomad, exit: 1, says: rolling back}
  - {at: 470s, operator: job run -var image=shop/api:hungry jobs/versions.nomad, exit: 1, says: rolling back}
  - {at: 590s, operator: job inspect api, says: shop/api:slow}
until: 591s
expect:
  - {always: tasks running >= 1, from: 75s}
  - {job: api, running: 2}
require: [a task was killed after it had ignored a signal, a task was killed for its memory, an allocation failed]
