# Checks fail before and during updates, and before a promotion. None of these may stop an instance that is needed.
name: update-with-failing-checks
about: >
  An allocation gets one health verdict, and its check may fail long after that. An update that trusts the verdict stops
  the instances that work and keeps the one that does not.
cluster: {servers: 1, clients: 3}
images:
  "shop/*": {present: true}
tasks:
  image shop/web:slow: {healthy_after: 10s}
timeline:
  - {at: 15s, run: jobs/serving.nomad}
  - {at: 55s, fail_checks: front}
  - {at: 60s, operator: job run -var build=2 jobs/serving.nomad, exit: 0}
  # The check fails while the second instance is replaced. If it is that of the first, the third must wait.
  - {at: 80s, operator: job run -detach -var build=slow jobs/serving.nomad, exit: 0}
  - {at: 99s, fail_checks: front, for: 16s}
  - {at: 139s, operator: job status front, says: Deployment completed successfully}
  - {at: 140s, operator: job run -detach -var canary=3 jobs/serving.nomad, exit: 0}
  - {at: 150s, fail_checks: front, instances: 4, for: 12s}
  - {at: 160s, operator: job promote -detach front, exit: 1, says: do not pass}
  - {at: 170s, operator: job promote -detach front, exit: 0}
until: 175s
expect:
  - {always: job front serving >= 2, from: 54s, to: 98s}
  - {always: job front serving >= 2, from: 108s}
  - {job: front, serving: 3}
require: [a job was changed]
