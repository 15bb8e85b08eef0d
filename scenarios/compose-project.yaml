# An operator runs a Compose file, then a release whose migration fails, then a good one while the leader crashes.
name: compose-project
about: A failed migration leaves the web servers alone, and a repeated run finishes a release.
cluster:
  servers: 3
  clients: 3
  shape: combined
  config: {client: {dns: {enabled: true}, private_services: {enabled: true}}}
workload: {steps: 0, rest: 0s}
tasks:
  migrate: {runs: 3s}
  image shop/app:broken: {runs: 1s, exit_code: 1}
timeline:
  - {at: 50s, operator: job run jobs/shop.compose.yaml, says: Project shop is up}
  - {at: 120s, operator: job plan jobs/shop.compose.yaml, exit: 0}
  - {at: 130s, operator: job run -image migrate=shop/app:broken jobs/shop.compose.yaml, exit: 2, says: Job migrate is not up}
  - {at: 160s, operator: job run -detach -image migrate=shop/app:2 -image web=shop/app:2 jobs/shop.compose.yaml}
  - {at: 162s, crash: leader, for: 2s}
  - {at: 180s, operator: job run -image migrate=shop/app:2 -image web=shop/app:2 jobs/shop.compose.yaml, says: "Job db: unchanged"}
  - {at: 290s, operator: job plan -image migrate=shop/app:2 -image web=shop/app:2 jobs/shop.compose.yaml, exit: 0}
until: 5m
expect:
  - {always: tasks running >= 2, from: 110s}
