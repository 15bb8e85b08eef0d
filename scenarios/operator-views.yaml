# An operator sorts, counts and searches a small cluster, reads the causes of its problems, and plans and changes a drain.
name: operator-views
about: The expected answers follow docs/reference/http-api.md and added-routes.md, and docs/operating/problems.md.
cluster:
  servers: 1
  clients:
    - {name: node-9, datacenter: east, machine: {memory_mb: 1000, devices: {nvidia/gpu/T4: {count: 2}}}, config: {client: {host_volume: {data: {path: /srv/data}}}}}
    - {name: node-10, datacenter: west, meta: {rack: r2}, machine: {memory_mb: 2000}}
tasks:
  done: {runs: 100ms}
  "caller*": {runs: 100ms, exit_code: 1}
timeline:
  - {at: 28s, run: jobs/adjustable.nomad, vars: {id: db, volumes: '[{source="data"}]', memory: 500, ports: '[{static=5432}]', services: '["db"]'}}
  - {at: 28.2s, run: jobs/adjustable.nomad, vars: {id: work, type: batch, datacenters: '["east"]', priority: 70}}
  - {at: 28.4s, run: jobs/adjustable.nomad, vars: {id: agent, type: system, priority: 9}}
  - {at: 28.6s, run: jobs/adjustable.nomad, vars: {id: done, type: batch, datacenters: '["west"]', count: 2}}
  - at: 28.8s
    operator: >-
      node status -t '{{range .}}{{if eq .Name "node-9"}}{{.ID}}{{end}}{{end}}'
    keep: east
  - at: 29s
    operator: >-
      node status -t '{{range .}}{{if eq .Name "node-10"}}{{.ID}}{{end}}{{end}}'
    keep: west
  - {at: 29.2s, operator: 'node eligibility -disable ${west}'}
  - {at: 29.4s, run: jobs/adjustable.nomad, vars: {id: web, ports: '[{}]', services: '["web"]'}}
  - {at: 29.6s, operator: 'node eligibility -enable ${west}'}
  - {at: 31.6s, operator: 'operator api /v1/nodes?sort=Name', matches: node-9.*node-10}
  - at: 31.6s
    operator: 'operator api /v1/jobs?sort=-Priority,ID&per_page=2&next_token=1'
    matches: ['"ID":"db".*"ID":"done"']
    omits: [work, web]
  - {at: 31.6s, operator: 'operator api /v1/jobs?sort=Priority&sort_first=Type==batch', matches: '"ID":"done".*"ID":"work".*"ID":"agent"'}
  - at: 31.6s
    operator: 'operator api /v1/allocations?count_by=ClientStatus'
    says: '[{"Value":"complete","Count":2},{"Value":"running","Count":5}]'
  - at: 31.6s
    operator: 'operator api /v1/allocations?sort=-CreateIndex&per_page=1'
    matches: ['"JobID":"web"']
  - at: 31.6s
    operator: 'operator api /v1/allocations?sort=CreateIndex&per_page=1&filter=ClientStatus==complete'
    matches: ['"JobID":"done"']
  - {at: 31.6s, operator: 'operator api /v1/allocations?per_page=1&reverse=true', says: '"JobID":"web"'}
  - {at: 31.6s, operator: 'operator api /v1/evaluations?sort=CreateIndex&per_page=1', says: '"JobID":"db"'}
  - {at: 31.6s, operator: 'operator api /v1/jobs/statuses?per_page=1&filter=Type==system', says: ['"ID":"agent"', '${east}', '${west}']}
  - at: 31.6s
    operator: 'operator api /v1/nodes/topology?filter=data+in+HostVolumes&highlight=db@default'
    says: ['"AllocatedMemoryMB":548', '"MemoryShare":55', '"FreeDevices":2', '"Highlighted":1']
    omits: node-10
  - {at: 31.6s, operator: operator api /v1/search/fuzzy, input: '{"Text": "DE-1", "Context": "nodes"}', says: '${west}', omits: '${east}'}
  - {at: 31.6s, operator: operator api /v1/search, input: '{"Prefix": "w", "Context": "jobs"}', says: '["web","work"]'}
  - {at: 31.6s, operator: operator api /v1/job/done/instances, says: '"State":"complete","Canary":false,"Count":2'}
  - {at: 31.6s, operator: 'operator api /v1/jobs/health?health=complete', says: '"ID":"done"', omits: work}
  - at: 31.6s
    operator: operator api -filter 'Priority != 50 and not Type == system' /v1/jobs
    says: ['"work"']
    omits: ['"agent"', '"db"', '"done"', '"web"']
  - at: 31.6s
    operator: operator api -filter 'Type == system or Type == batch and Priority == 70' /v1/jobs
    says: ['"agent"', '"work"']
    omits: ['"db"', '"done"', '"web"']
  - at: 31.6s
    operator: operator api -filter '(Type == system or Type == batch) and Priority == 50' /v1/jobs
    says: ['"done"']
    omits: ['"agent"', '"db"', '"web"', '"work"']
  - at: 31.6s
    operator: operator api -filter 'ID matches "^d.$"' /v1/jobs
    says: ['"db"']
    omits: ['"agent"', '"done"', '"web"', '"work"']
  - at: 31.6s
    operator: operator api -filter 'ID not matches "^[dw]"' /v1/jobs
    says: ['"agent"']
    omits: ['"db"', '"done"', '"web"', '"work"']
  - at: 31.6s
    operator: operator api -filter 'west in Datacenters' /v1/jobs
    says: ['"done"']
    omits: ['"agent"', '"db"', '"web"', '"work"']
  - at: 31.6s
    operator: operator api -filter 'Datacenters not contains "*"' /v1/jobs
    says: ['"done"', '"work"']
    omits: ['"agent"', '"db"', '"web"']
  - at: 31.6s
    operator: operator api -filter 'any TaskGroups as g { g.Volumes is not empty }' /v1/jobs
    says: ['"db"']
    omits: ['"agent"', '"done"', '"web"', '"work"']
  - at: 31.6s
    operator: operator api -filter 'all TaskGroups as g { g.Networks is empty }' /v1/jobs
    says: ['"agent"', '"done"', '"work"']
    omits: ['"db"', '"web"']
  - at: 31.6s
    operator: operator api -filter 'TaskGroups.0.Count == 2 and Meta["release"] == "1"' /v1/jobs
    says: ['"done"']
    omits: ['"agent"', '"db"', '"web"', '"work"']
  # Each job has one defect.
  - {at: 31.8s, run: jobs/adjustable.nomad, vars: {id: huge, memory: 2001}}
  - {at: 32s, run: jobs/adjustable.nomad, vars: {id: large, memory: 600, datacenters: '["east"]'}}
  - {at: 32.2s, run: jobs/adjustable.nomad, vars: {id: port, ports: '[{static=5432}]', datacenters: '["east"]'}}
  - {at: 32.4s, run: jobs/adjustable.nomad, vars: {id: lost, volumes: '[{source="none"}]'}}
  - {at: 32.6s, run: jobs/adjustable.nomad, vars: {id: odd, driver: odd}}
  - {at: 32.8s, run: jobs/adjustable.nomad, vars: {id: caller-1, env: '{DB="db.service.nomad:5432"}'}}
  - {at: 33s, run: jobs/adjustable.nomad, vars: {id: caller-2, env: '{DB_HOST="db"}'}}
  - {at: 33.2s, run: jobs/adjustable.nomad, vars: {id: caller-3, env: '{PORT="$${NOMAD_PORT_http}"}'}}
  - at: 35.2s
    operator: 'operator api /v1/jobs/health?job=huge'
    says: ['"Health":"failing"', '"Reason":"too-large"', '"Needed":2001', '"Largest":2000']
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?job=large', says: ['"Reason":"resources"', '"Largest":1000', '"MostFree":452']}
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?job=port', says: '"Reason":"port"'}
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?job=lost', says: ['"Reason":"volume"', is on none of the ready nodes]}
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?job=odd', says: ['"Reason":"driver"', '"Driver":"odd"']}
  - at: 35.2s
    operator: 'operator api /v1/jobs/health?job=caller-1'
    says: ['"ExitCode":1', runs no DNS server]
    omits: no instance is serving
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?job=caller-2', says: name alone does not resolve}
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?job=caller-3', says: its group has no port}
  - {at: 35.2s, operator: operator api /v1/job/huge/instances, says: '"State":"unplaced","Canary":false,"Count":1'}
  - {at: 35.2s, operator: 'operator api /v1/evaluations/count?status=blocked', says: '"Count":5'}
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?namespace=*'}
  - {at: 35.2s, operator: 'operator api /v1/overview?namespace=*&all=true'}
  - {at: 35.2s, operator: 'operator api /v1/jobs/health?sort=-CreateIndex&per_page=1', says: '"ID":"caller-3"', omits: caller-2}
  - {at: 35.2s, operator: operator problems, exit: 2, says: [huge, caller-1], omits: [web@, done@]}
  - {at: 35.4s, operator: job stop -detach -purge caller-1}
  - {at: 35.4s, operator: job stop -detach -purge caller-2}
  - {at: 35.4s, operator: job stop -detach -purge caller-3}
  - {at: 35.4s, operator: job stop -detach large}
  - {at: 35.4s, operator: job stop -detach port}
  - {at: 35.6s, operator: 'operator api /v1/evaluations/count?status=blocked', says: '"Count":3'}
  # A drain is planned, started, changed and cancelled.
  - at: 36.6s
    operator: operator api /v1/nodes/drain/plan
    input: '{"NodeIDs": ["${east}"]}'
    matches: ['"db","TaskGroup":"app","Action":"unplaced"', '"work","TaskGroup":"app","Action":"finish","Waits":true', '"web","TaskGroup":"app","Action":"move".*"ToNodeName":"node-10"', '"agent","TaskGroup":"app","Action":"stop"']
  - at: 36.6s
    operator: operator api /v1/nodes/drain/plan
    input: '{"NodeIDs": ["${east}"], "DrainSpec": {"Deadline": -1, "IgnoreSystemJobs": true}}'
    says: ['"work","TaskGroup":"app","Action":"stop"', '"agent","TaskGroup":"app","Action":"keep"']
  - at: 36.6s
    operator: operator api /v1/nodes/drain/plan
    input: '{"NodeIDs": ["${east}", "${west}"]}'
    says: '"web","TaskGroup":"app","Action":"unplaced"'
  - {at: 36.8s, operator: 'node drain -enable -detach -yes -ignore-system -deadline 1h -meta reason=disk ${east}'}
  - {at: 37s, operator: "node status -t '{{.DrainStrategy.StartedAt}}' ${east}", keep: started}
  - {at: 37.2s, operator: 'node eligibility -enable ${east}', exit: 1, says: while it is draining}
  - {at: 38.2s, operator: 'node drain -enable -detach -yes -ignore-system -deadline 2h ${east}'}
  - {at: 38.4s..39.4s, restart: server-1}
  - at: 44.4s
    operator: "node status -t '{{.DrainStrategy.StartedAt}} to {{.DrainStrategy.ForceDeadline}}' ${east}"
    says: '${started} to 2026-01-01 02:00:38'
  - at: 44.4s
    operator: operator api /v1/nodes/drain/plan
    input: '{"NodeIDs": ["${east}"]}'
    says: '"agent","TaskGroup":"app","Action":"keep"'
  - {at: 44.6s, operator: 'node drain -disable -yes -keep-ineligible ${east}'}
  - {at: 44.8s, operator: "node status -t '{{.SchedulingEligibility}} {{.LastDrain.Status}}' ${east}", says: ineligible canceled}
  - {at: 45s, operator: 'operator history -node ${east}', says: drain, omits: node-10}
  - {at: 45.2s, operator: 'node eligibility -enable ${east}'}
until: 46.2s
expect:
  - {job: db, running: 1}
  - {job: work, running: 1}
  - {job: agent, running: 2}
  - {job: huge, unplaced: true}
  - {job: large, unplaced: true}
  - {job: port, unplaced: true}
  - {job: lost, unplaced: true}
  - {job: odd, unplaced: true}
require: [an evaluation was blocked, an allocation failed]
