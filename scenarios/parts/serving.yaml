# Included by other scenarios: what happens to the checks of jobs/serving.nomad.
cluster: {servers: 1..3, clients: 3, consul: true}
tasks:
  front: {healthy_after: 0s..3s}
timeline:
  - {at: 46s, operator: job restart -yes -batch-wait 8s front, exit: 0}
  - {at: 80s, fail_checks: front, flaps_every: 1500ms..8s, for: 50s}
  - {at: 135s, fail_checks: front, for: 20s}
  - {at: 225s, fail_checks: front}
  - {at: 240s, drain: 1 random client, for: 30s}
  - {at: 240s..250s, chance: 50%, restart: 1 random client}
  - {at: 240s..250s, chance: 50%, crash: leader, for: 1s..5s}
until: 280s
expect:
  - {always: job front serving >= 2, from: 40s}
  - {always: job front serving = 2 and job front running = 3, from: 136s, to: 154s}
  - {job: front, serving: 3}
