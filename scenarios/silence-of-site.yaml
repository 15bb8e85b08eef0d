# A small site has faults that last for minutes. The overview must name each one for as long as it does harm.
name: silence-of-site
about: >
  "No problems" once stood while a site was down. The faults of generated-site are too short to show that, because the
  cluster has a minute to notice each.
include: parts/site.yaml
cluster: {clients: 3..4}
timeline:
  - {at: 60s..70s, chance: 20%, power_loss: servers, for: 2s..20s}
  - {at: 70s..120s, chance: 40%, run: jobs/site-web.nomad, memory_mb: 100..200}
  - {at: 70s..120s, chance: 30%, run: jobs/site-web.nomad, count: 2..5}
  - {at: 70s..120s, chance: 20%, run: jobs/site-db.nomad, memory_mb: 100..200}
  - {at: 70s..120s, chance: 40%, drain: 1 random client, for: 2m..3m}
nemeses:
  - {rate: 4/m, budget: 1, from: 60s, stop_agent: 1 random client, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, crash: 1 random client, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, power_loss: 1 random client, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, pause: 1 random client, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, partition: leader | 1 random follower, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, partition: 1 random client | rest, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, disk_full: 1 random client, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, disk_hang: 1 random client, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, no_descriptors: 1 random client, for: 2m..3m}
  - {rate: 4/m, budget: 1, from: 60s, fail_checks: web, for: 2m..3m}
swarm:
  faults: 1..3
  draw:
    cluster.shape: [combined, separate]
    cluster.config.client: [{stop_grace: 5m}, {}]
until: 270s
require: [a visitor's request failed]
