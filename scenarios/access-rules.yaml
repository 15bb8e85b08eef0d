# A team's token and a task's identity use real jobs in two namespaces, while their policies, roles and tokens change.
name: access-rules
about: A right is checked in the namespace of the object, not of the request. Lists, searches and plans hide what a token cannot read.
cluster:
  servers: 1
  clients: 1
  shape: single
  acls: true
  config: {acl: {token_min_expiration_ttl: 1s}, client: {host_volume: {certs: {path: /srv/certs}}}}
namespaces: [team]
variables:
  nomad/jobs/web@team: {value: own}
  nomad/jobs/web: {value: foreign}
  nomad/jobs/web/app/other@team: {value: foreign}
  shared/db@team: {value: shared}
files:
  team.hcl: |
    namespace "te*" { policy = "write" }
    host_volume "cert*" { policy = "read" }
    node { policy = "read" }
  shared.hcl: |
    namespace "team" {
      variables {
        path "shared/*" { capabilities = ["read"] }
      }
    }
  plugin.nomad: |
    job "plugin" {
      task "plugin" {
        driver = "docker"
        config { image = "example/plugin:1" }
        csi_plugin {
          id   = "storage"
          type = "monolith"
        }
      }
    }
  web.nomad: |
    job "web" {
      namespace = "team"
      group "app" {
        task "app" {
          driver = "raw_exec"
          config { command = "/bin/app" }
          identity {
            file     = true
            filepath = "local/token"
          }
        }
      }
    }
timeline:
  - {at: 12s, run: jobs/adjustable.nomad, vars: {id: secret, ports: '[{}]', services: '["secret"]', scaling: '[[1,2]]'}}
  - {at: 12.2s, run: web.nomad}
  - {at: 12.4s, operator: acl policy apply team team.hcl}
  - {at: 12.6s, operator: "acl role create -name developers -policy team -t '{{.ID}}'", keep: role}
  - {at: 12.8s, operator: "acl token create -name ada -role-name developers -t '{{.SecretID}}'", keep: ada}
  - {at: 13s, operator: "acl token create -name brief -policy team -ttl 12s -t '{{.AccessorID}}'", keep: accessor}
  - {at: 13.2s, operator: 'operator api /v1/acl/token/${accessor}', matches: '"SecretID":"([^"]+)"', keep: brief}
  - at: 13.4s
    operator: 'operator api /v1/acl/token/${accessor}'
    input: '{"AccessorID": "${accessor}", "Name": "renamed", "Type": "client", "Policies": ["team"], "ExpirationTTL": "12s"}'
    says: ['"Name":"renamed"', '${brief}']
  - {at: 13.6s, operator: 'operator api -token ${brief} /v1/job/web?namespace=team', says: '"ID":"web"'}
  - {at: 13.8s, operator: operator api /v1/job/secret/allocations, matches: '"ID":"([^"]+)"', keep: alloc}
  - {at: 14s, operator: operator api /v1/job/secret/evaluations, matches: '"ID":"([^"]+)"', keep: eval}
  - {at: 14.2s, operator: operator api /v1/job/secret/deployment, matches: '"ID":"([^"]+)"', keep: deployment}
  - {at: 14.4s, operator: operator api /v1/scaling/policies, matches: '"ID":"([^"]+)"', keep: policy}
  - {at: 14.6s, operator: 'operator api /v1/job/web/allocations?namespace=team', matches: '"ID":"([^"]+)"', keep: own}
  - {at: 14.8s, operator: operator api /v1/nodes, matches: '"ID":"([^"]+)"', keep: node}
  # Objects of another namespace.
  - {at: 15s, operator: 'operator api -token ${ada} /v1/allocation/${own}', says: '"JobID":"web"'}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/allocation/${alloc}?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/allocation/${alloc}/services?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} -X PUT /v1/allocation/${alloc}/stop?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/evaluation/${eval}?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/deployment/${deployment}?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/deployment/allocations/${deployment}?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} -X PUT /v1/deployment/fail/${deployment}?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/client/fs/ls/${alloc}?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/client/allocation/${alloc}/stats?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} -X PUT /v1/client/allocation/${alloc}/restart?namespace=team', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/evaluation/${eval}/allocations?namespace=team', omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/scaling/policy/${policy}?namespace=team', omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/scaling/policies?namespace=*', omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/services?namespace=*', omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/allocations?namespace=*', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/allocations?namespace=*&sort=-CreateIndex&per_page=5', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/evaluations?namespace=*', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/deployments?namespace=*', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/jobs/statuses?namespace=*', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/jobs/health?namespace=*', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/node/${node}/allocations', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/nodes/topology?jobs=true', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/history?namespace=*&type=all', says: web, omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/overview?namespace=*', says: '"Needs":"read-job"', omits: secret}
  - {at: 15s, operator: 'operator api -token ${ada} /v1/history?type=acl', says: Permission denied}
  - at: 15s
    operator: 'operator api -token ${ada} /v1/search?namespace=*'
    input: '{"Context": "all", "Prefix": ""}'
    says: '${own}'
    omits: [secret, '${alloc}', '${eval}', '${deployment}', '${policy}', shared/db]
  - at: 15s
    operator: 'operator api -token ${ada} /v1/search/fuzzy?namespace=*'
    input: '{"Context": "all", "Text": "app"}'
    says: '${own}'
    omits: secret
  - at: 15s
    operator: 'operator api -token ${ada} /v1/nodes/drain/plan'
    input: '{"NodeIDs": ["${node}"]}'
    says: [web, '"HiddenCount":1']
    omits: secret
  - at: 15s
    operator: 'operator api -token ${ada} /v1/jobs/plan?namespace=team'
    input: '{"Changes": [{"Namespace": "default", "JobID": "secret", "Action": "stop"}]}'
    says: Permission denied
  - {at: 15s, operator: 'operator api -token ${ada} /v1/job/secret/evaluate', input: '{"Namespace": "default"}', says: Permission denied}
  - {at: 15s, operator: 'operator api -token ${ada} -X PUT /v1/job/web/exec?namespace=team', says: alloc-node-exec}
  - {at: 15s, operator: 'operator api -token ${ada} -X PUT /v1/node/${node}/purge', says: Permission denied}
  - at: 15s
    operator: 'operator api -token ${ada} /v1/event/stream?namespace=*&topic=Allocation&topic=Evaluation&topic=Deployment&index=1'
    for: 100ms
    omits: secret
  - at: 15.2s
    operator: >-
      job run -detach -token ${ada} -namespace team -var 'volumes=[{source="certs"}]' jobs/adjustable.nomad
    exit: 1
    says: mount-readwrite
  - {at: 15.4s, operator: 'job run -detach -token ${ada} -namespace team plugin.nomad', exit: 1, says: csi-register-plugin}
  - at: 15.6s
    operator: >-
      job run -detach -namespace team -var 'volumes=[{source="certs"}]' jobs/adjustable.nomad
  - at: 15.8s
    operator: >-
      job run -detach -token ${ada} -namespace team -var 'volumes=[{source="certs",read_only=true}]' jobs/adjustable.nomad
  - {at: 16s, operator: 'job revert -detach -token ${ada} -namespace team adjustable 0', exit: 1, says: mount-readwrite}
  - {at: 16.2s, operator: operator history -namespace team -job adjustable -limit 2, says: ada}
  # A task has its own variables, and the policies of its job, group or task.
  - {at: 16.4s, operator: 'alloc fs -namespace team ${own} app/local/token', keep: task}
  - {at: 16.6s, operator: 'operator api -token ${task} /v1/var/nomad/jobs/web?namespace=team', says: '"own"'}
  - {at: 16.6s, operator: 'operator api -token ${task} /v1/var/nomad/jobs/web', says: Permission denied}
  - {at: 16.6s, operator: 'operator api -token ${task} -X DELETE /v1/var/nomad/jobs/web?namespace=team', says: Permission denied}
  - {at: 16.6s, operator: 'operator api -token ${task} /v1/vars?namespace=*', says: nomad/jobs/web, omits: [default, other, shared]}
  - {at: 16.8s, operator: acl policy apply -namespace default -job web of-namespace shared.hcl}
  - {at: 16.8s, operator: acl policy apply -namespace team -job we of-job shared.hcl}
  - {at: 16.8s, operator: acl policy apply -namespace team -job web -group other of-group shared.hcl}
  - {at: 16.8s, operator: acl policy apply -namespace team -job web -group app -task other of-task shared.hcl}
  - {at: 17s, operator: 'operator api -token ${task} /v1/var/shared/db?namespace=team', says: Permission denied}
  - {at: 17.2s, operator: acl policy apply -namespace team -job web -group app -task app of-task shared.hcl}
  - {at: 17.4s, operator: 'operator api -token ${task} /v1/var/shared/db?namespace=team', says: '"shared"'}
  - {at: 17.4s, operator: 'operator api -token ${task} /v1/acl/policies', says: of-task, omits: [of-group, of-job, of-namespace]}
  - {at: 17.6s, operator: acl policy delete of-task}
  - {at: 17.8s, operator: 'operator api -token ${task} /v1/var/shared/db?namespace=team', says: Permission denied}
  # A change of a role or a policy applies at once.
  - {at: 18s, operator: 'acl role update -no-merge -name developers -policy of-job ${role}'}
  - {at: 18.2s, operator: 'operator api -token ${ada} /v1/job/web?namespace=team', says: Permission denied}
  - {at: 18.2s, operator: 'operator api -token ${ada} /v1/var/shared/db?namespace=team', says: '"shared"'}
  - {at: 18.4s, operator: acl policy apply of-job team.hcl}
  - {at: 18.6s, operator: 'operator api -token ${ada} /v1/job/web?namespace=team', says: '"ID":"web"'}
  - {at: 18.6s, operator: 'operator api -token ${ada} /v1/var/shared/db?namespace=team', says: Permission denied}
  - {at: 18.8s, operator: 'acl role delete ${role}'}
  - {at: 19s, operator: acl role create -name developers -policy team}
  - {at: 19.2s, operator: job stop -detach -namespace team web}
  - {at: 19.4s..20.4s, restart: server-1}
  - {at: 28s, operator: 'operator api -token ${ada} /v1/job/web?namespace=team', says: Permission denied}
  - {at: 28s, operator: 'operator api -token ${brief} /v1/job/web?namespace=team', omits: '"ID":"web"'}
  - {at: 28s, operator: 'operator api -token ${task} /v1/var/nomad/jobs/web?namespace=team', says: Permission denied}
  - {at: 28s, operator: operator history -type acl, says: [developers, of-task, renamed], omits: ['${ada}', '${brief}']}
until: 29s
expect:
  - {job: secret, running: 1}
require: [a job was stopped]
