# An operator promotes one group, pauses and fails deployments and sets health by hand, and asks for a plan before each step.
name: deployment-commands
about: The plans, instances and problems that the web UI shows must agree with what the commands then do.
cluster: {servers: 1, clients: 1, shape: single}
timeline:
  - {at: 12s, run: jobs/adjustable.nomad, vars: {id: web, groups: '["a","b"]', count: 2, update: '[{canary=1,auto_revert=true}]'}}
  - {at: 12.2s, run: jobs/adjustable.nomad, vars: {id: manual, update: '[{health_check="manual",auto_revert=true}]'}}
  - {at: 14.2s, operator: "job allocs -t '{{range .}}{{.ID}}{{end}}' manual", keep: alloc}
  - {at: 14.4s, operator: "job deployments -latest -t '{{.ID}}' manual", keep: manual}
  - at: 14.6s
    operator: 'operator api /v1/deployment/allocation-health/${manual}'
    input: '{"DeploymentID": "${manual}", "HealthyAllocationIDs": ["${alloc}"]}'
  - {at: 14.8s, run: jobs/adjustable.nomad, vars: {id: web, groups: '["a","b"]', count: 2, update: '[{canary=1,auto_revert=true}]', release: 2}}
  - {at: 15.8s, operator: "deployment status -t '{{.Status}}' ${manual}", says: successful}
  - {at: 16s, run: jobs/adjustable.nomad, vars: {id: manual, update: '[{health_check="manual",auto_revert=true}]', release: 2}}
  - {at: 17s, operator: "job deployments -latest -t '{{.ID}}' web", keep: web}
  - {at: 17.2s, operator: 'operator api /v1/jobs/health?job=web', says: ['"Health":"deploying"', '"Kind":"needs-promotion"']}
  - at: 17.4s
    operator: operator api /v1/job/web/instances
    says: ['"Group":"a","Version":0,"State":"serving","Canary":false,"Count":2', '"Group":"b","Version":1,"State":"serving","Canary":true,"Count":1']
  - {at: 17.6s, operator: 'operator api /v1/deployment/allocations/${web}', says: '"JobVersion":1', omits: '"JobVersion":0'}
  - {at: 17.8s, operator: job scale -detach web a 3, exit: 1, says: blocked due to active deployment}
  - at: 18s
    operator: operator api /v1/jobs/plan
    input: '{"Changes": [{"JobID": "web", "Action": "promote"}]}'
    says: ['"Error":""', '"ReplacedVersions":[0]', '"ChangeCount":4']
  - at: 18.2s
    operator: operator api /v1/jobs/plan
    input: '{"Changes": [{"JobID": "web", "Action": "fail"}]}'
    says: ['"RestoredVersion":0', '"ReplacedVersions":[1]']
  - {at: 18.4s, operator: 'deployment promote -detach -group a ${web}'}
  - {at: 19.4s, operator: 'deployment pause ${web}'}
  - {at: 19.6s..20.6s, restart: server-1}
  - {at: 25.6s, operator: 'operator api /v1/jobs/health?job=web', says: '"Kind":"deployment-paused"'}
  - at: 25.8s
    operator: "deployment status -t '{{.Status}} {{.TaskGroups.a.Promoted}} {{.TaskGroups.b.Promoted}}' ${web}"
    says: paused true false
  - at: 26s
    operator: operator api /v1/job/web/instances
    says: ['"Group":"a","Version":1,"State":"serving","Canary":false,"Count":2', '"Group":"b","Version":0,"State":"serving","Canary":false,"Count":2']
  - {at: 26.2s, operator: 'deployment resume -detach ${web}'}
  - {at: 26.4s, operator: 'deployment fail -detach ${web}', says: Auto-reverted to job version 0}
  - {at: 26.6s, operator: 'deployment promote -detach ${web}', exit: 1, says: terminal deployment}
  - {at: 26.8s, operator: 'deployment resume -detach ${web}', exit: 1, says: terminal deployment}
  - {at: 27s, operator: "job inspect -t '{{.Version}} has release {{.Meta.release}}' web", says: 2 has release 1}
  - at: 27.2s
    operator: 'operator api /v1/jobs/health?job=web'
    says: ['"Kind":"reverted"', 'Version 1 failed, and the job was reverted to version 0']
  - at: 27.4s
    operator: >-
      job allocs -t '{{range .}}{{if eq .DesiredStatus "run"}}{{.ID}}{{end}}{{end}}' manual
    keep: alloc
  - {at: 27.6s, operator: "job deployments -latest -t '{{.ID}}' manual", keep: manual}
  - at: 27.8s
    operator: 'operator api /v1/deployment/allocation-health/${manual}'
    input: '{"DeploymentID": "${manual}", "UnhealthyAllocationIDs": ["${alloc}"]}'
    says: '"RevertedJobVersion":0'
  - {at: 28s, operator: job stop -detach manual}
  - {at: 28.2s, run: jobs/adjustable.nomad, vars: {id: plain, count: 3, update: '[{max_parallel=1}]'}}
  - at: 30.2s
    operator: operator api /v1/jobs/plan
    input: '{"Changes": [{"JobID": "plain", "Action": "scale", "Group": "app", "Count": 1}]}'
    says: ['"Stop":2', '"InPlaceUpdate":1']
  - at: 30.4s
    operator: operator api /v1/jobs/plan
    input: '{"Changes": [{"JobID": "plain", "Action": "stop"}, {"JobID": "manual", "Action": "start"}]}'
    says: ['"Stop":3', '"Place":1']
  - {at: 30.6s, run: jobs/adjustable.nomad, vars: {id: plain, count: 3, update: '[{max_parallel=1}]', release: 2}}
  - at: 33.6s
    operator: operator api /v1/jobs/plan
    input: '{"Changes": [{"JobID": "plain", "Action": "revert", "Version": 0}]}'
    says: ['"DestructiveUpdate":3', '"MaxParallel":1', '"RestoredVersion":0']
  - at: 33.8s
    operator: >-
      job allocs -t '{{range .}}{{if eq .DesiredStatus "run"}}{{.ID}} {{end}}{{end}}' plain
    matches: '(\S+)'
    keep: alloc
  - at: 34s
    operator: operator api /v1/jobs/plan
    input: '{"Changes": [{"JobID": "plain", "Action": "stop-allocations", "AllocIDs": ["${alloc}"]}]}'
    says: ['"ChangeCount":1', '"AllocID":"${alloc}"']
  - at: 33.8s
    operator: job run -output -var id=plain -var count=2 -var release=9 -var 'update=[{max_parallel=1}]' jobs/adjustable.nomad
    matches: '(?s)^\{(.*)'
    keep: job
  - at: 34s
    operator: operator api /v1/job/plain/plan
    input: '{"WholeDeployment": true, ${job}'
    says: ['"DestructiveUpdate":2', '"Stop":1', '"MaxParallel":1']
  - {at: 34.2s, operator: "job inspect -t 'version {{.Version}}' plain", says: version 1}
  - {at: 34.4s, run: jobs/adjustable.nomad, vars: {id: plain, count: 3, update: '[{canary=1}]', release: 3}}
  - {at: 35.4s, operator: "job deployments -latest -t '{{.ID}}' plain", keep: plain}
  - {at: 35.6s, operator: 'deployment fail -detach ${plain}', omits: Auto-reverted}
  - {at: 35.8s, operator: 'operator api /v1/jobs/health?job=plain', says: ['"Health":"degraded"', '"Kind":"deployment-failed"']}
  - {at: 36s, operator: job stop -detach web}
until: 37s
expect:
  - {job: plain, running: 3}
require: [a job was changed]
