# Blocking queries wait on most routes while a job is run, updated, stopped and purged, and its node changes.
name: blocking-queries
about: >
  A query must not return before the change that it waits for. It must return at once, so a later step undoes that change before
  the query's time is up.
cluster: {servers: 1, clients: 1, shape: single}
timeline:
  - &index {at: 19s, operator: operator api /v1/status/index, matches: '(\d+)', keep: i}
  - {at: 19s, operator: operator api /v1/nodes, matches: '"ID":"([^"]+)"', keep: node}
  - {at: 19.2s, operator: 'operator api /v1/jobs?index=${i}&wait=9s', says: '"ID":"web"'}
  - {at: 19.2s, operator: 'operator api /v1/jobs/statuses?index=${i}&wait=9s', says: '"ID":"web"'}
  - {at: 19.2s, operator: 'operator api /v1/job/web/summary?index=${i}&wait=9s', says: '"JobID":"web"'}
  - {at: 19.2s, operator: 'operator api /v1/job/web/allocations?index=${i}&wait=9s', says: '"ClientStatus":"pending"'}
  - {at: 19.2s, operator: 'operator api /v1/allocations?index=${i}&wait=9s', says: '"ClientStatus":"pending"'}
  - {at: 19.2s, operator: 'operator api /v1/node/${node}/allocations?index=${i}&wait=9s', says: '"ClientStatus":"pending"'}
  - {at: 19.2s, operator: 'operator api /v1/job/web/evaluations?index=${i}&wait=9s', says: job-register, omits: job-deregister}
  - {at: 19.2s, operator: 'operator api /v1/evaluations?index=${i}&wait=9s', says: job-register, omits: job-deregister}
  - {at: 19.2s, operator: 'operator api /v1/job/web/deployment?index=${i}&wait=9s', says: '"Status":"running"'}
  - {at: 19.2s, operator: 'operator api /v1/job/web/deployments?index=${i}&wait=9s', says: '"Status":"running"', omits: successful}
  - {at: 19.2s, operator: 'operator api /v1/deployments?index=${i}&wait=9s', says: '"Status":"running"', omits: successful}
  - {at: 19.2s, operator: 'operator api /v1/scaling/policies?index=${i}&wait=9s', says: '"Enabled":true'}
  - {at: 19.2s, operator: 'operator api /v1/services?index=${i}&wait=9s', says: '"ServiceName":"web"'}
  - {at: 19.2s, operator: 'operator api /v1/service/web?index=${i}&wait=9s', says: '"ServiceName":"web"'}
  - {at: 19.2s, operator: 'operator api /v1/service/web?serving=true&index=${i}&wait=9s', says: '"ServiceName":"web"'}
  - {at: 19.2s, operator: 'operator api /v1/history?job=web&index=${i}&wait=9s', says: submitted, omits: purged}
  - &run {at: 19.4s, run: jobs/adjustable.nomad, vars: &web {id: web, ports: '[{}]', services: '["web"]', scaling: '[[1,2]]', update: '[{canary=1}]'}}
  - {<<: *run, at: 22s, vars: {<<: *web, release: 2}}
  - {<<: *index, at: 24s}
  - {at: 24s, operator: operator api /v1/job/web/deployment, matches: '"ID":"([^"]+)"', keep: deployment}
  - {at: 24.2s, operator: 'operator api /v1/deployment/${deployment}?index=${i}&wait=9s', says: paused}
  - {at: 24.2s, operator: 'operator api /v1/job/web/scale?index=${i}&wait=9s', says: a note}
  - {at: 24.4s, operator: operator api /v1/job/web/scale, input: '{"Target": {"Group": "app"}, "Message": "a note"}'}
  - {at: 24.6s, operator: 'deployment pause ${deployment}'}
  - {at: 24.8s, operator: 'operator api /v1/deployment/allocations/${deployment}', matches: '"ID":"([^"]+)"', keep: alloc}
  - {<<: *index, at: 25s}
  - {at: 25.2s, operator: 'operator api /v1/job/web/versions?index=${i}&wait=9s', says: golden}
  - {at: 25.2s, operator: 'operator api /v1/node/${node}?index=${i}&wait=9s', says: '"ineligible"'}
  - {at: 25.2s, operator: 'operator api /v1/nodes?index=${i}&wait=9s', says: '"ineligible"'}
  - {at: 25.2s, operator: 'operator api /v1/node/pool/default/nodes?index=${i}&wait=9s', says: '"ineligible"'}
  - {at: 25.2s, operator: 'operator api /v1/allocation/${alloc}?index=${i}&wait=9s', says: ['"DesiredStatus":"stop"', '"ClientStatus":"running"']}
  - {at: 25.2s, operator: 'operator api /v1/deployment/allocations/${deployment}?index=${i}&wait=9s', says: ['"DesiredStatus":"stop"', '"ClientStatus":"running"']}
  - {at: 25.2s, operator: 'operator api /v1/job/web?index=${i}&wait=9s', says: '"Stop":true'}
  - {at: 25.4s, operator: job tag apply -name golden -version 0 web}
  - {at: 25.6s, operator: 'node eligibility -disable ${node}'}
  - {at: 25.8s, operator: 'node eligibility -enable ${node}'}
  - {at: 26s, operator: job stop -detach web}
  - {<<: *index, at: 27s}
  - {at: 27.2s, operator: 'operator api /v1/job/web?index=${i}&wait=9s', says: job not found}
  - {at: 27.2s, operator: 'operator api /v1/job/web/summary?index=${i}&wait=9s', says: job not found}
  - {at: 27.2s, operator: 'operator api /v1/job/web/versions?index=${i}&wait=9s', says: not found}
  - {at: 27.2s, operator: 'operator api /v1/jobs?index=${i}&wait=9s', says: '[]', omits: web}
  - {at: 27.4s, operator: job stop -detach -purge web}
  - {at: 28s, run: jobs/adjustable.nomad, vars: {id: web}}
  # Without a change, a query returns after its time.
  - {<<: *index, at: 30s}
  - {at: 30.2s, operator: 'operator api /v1/job/web?index=${i}&wait=1s', says: '"Stop":false'}
  - {at: 31.4s, operator: job stop -detach web}
until: 37s
require: [a job was stopped]
