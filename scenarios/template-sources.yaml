# Templates read Consul, Vault, variables, services and an artifact, and stay current after restarts and failed checks.
name: template-sources
about: >
  Each source is watched in a different way. The files must match their sources, even after an agent restart, and a
  backend that fails its Consul check is restarted.
cluster: {servers: 3, clients: 2, consul: true, vault: true, rsa: true}
consul_keys: {shop/colour: red, shop/sizes/small: "1"}
artifacts:
  "*/page.tpl": {files: {page.tpl: 'page of {{ env "NOMAD_JOB_NAME" }}'}}
tasks:
  sources@0/backend: {turns_unhealthy: 40%, unhealthy_after: 20s..30s}
timeline:
  - {at: 55s, run: jobs/sources.nomad}
  - {at: 65s, operator: var put nomad/jobs/sources LEVEL=debug, exit: 0}
  - {at: 80s, operator: alloc fs -job -group reader sources reader/local/consul, says: colour=red size=9 false}
  - {at: 80s, operator: alloc fs -job -group reader sources reader/local/vault, says: kv=simulated}
  - {at: 80s, operator: alloc fs -job -group reader sources reader/local/page, says: page of sources}
  - {at: 90s, restart: clients}
  - {at: 100s, operator: var put -force nomad/jobs/sources LEVEL=info, exit: 0}
  - {at: 120s, run: jobs/sources.nomad, memory_mb: 128}
  - {at: 220s, operator: alloc fs -job -group reader sources reader/local/consul, says: backends=2 of 2}
  - {at: 220s, operator: alloc fs -job -group reader sources reader/local/nomad, says: exists=true}
until: 7m
expect:
  - {job: sources, running: 3}
require: [a template was written, a task was started again because of its checks]
