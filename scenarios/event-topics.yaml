# Objects of every kind are created, changed and deleted while an operator follows their topics.
name: event-topics
about: >
  Each change has an event of its own type, in order. A deletion is not announced as a change, a refused write has no event,
  and no event shows a secret.
cluster:
  servers: 1
  clients: 1
  acls: true
  config: {telemetry: {problem_interval: 1s}}
files:
  web.nomad: |
    variable "tag" { default = "one" }
    job "web" {
      update {
        canary           = 1
        min_healthy_time = "1s"
      }
      group "web" {
        service {
          name     = "web"
          provider = "nomad"
        }
        task "web" {
          driver = "raw_exec"
          config { command = "/bin/${var.tag}" }
        }
      }
    }
  volume.hcl: |
    type      = "host"
    name      = "data"
    plugin_id = "mkdir"
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
timeline:
  - at: 22s
    for: 28s
    operator: operator api /v1/event/stream?topic=ACLPolicy&topic=ACLRole&topic=ACLToken
    matches: '(?s)ACLPolicyUpserted.*ACLRoleUpserted.*ACLTokenUpserted.*ACLTokenDeleted.*ACLRoleDeleted.*ACLPolicyDeleted[^\n]*\n$'
    omits: "${secret}"
  - {at: 23s, operator: acl policy apply reads parts/reads.policy.hcl}
  - {at: 24s, operator: "acl role create -name readers -policy reads -t {{.ID}}", keep: role}
  - {at: 25s, operator: "acl token create -policy reads -t {{.SecretID}}", keep: secret}
  - {at: 26s, operator: "operator api -token ${secret} /v1/acl/token/self", matches: '"AccessorID":"(.*?)"', keep: accessor}
  - {at: 27s, operator: "acl token delete ${accessor}"}
  - {at: 28s, operator: "acl role delete ${role}"}
  - {at: 29s, operator: acl policy delete reads}

  - at: 22s
    for: 28s
    operator: operator api /v1/event/stream?topic=NodePool&topic=HostVolume
    matches: '(?s)^[^\n]*NodePoolUpserted[^\n]*\n[^\n]*NodePoolDeleted.*HostVolumeRegistered.*HostVolumeDeleted[^\n]*\n$'
  - {at: 23s, operator: node pool apply pools/edge.nomad.hcl}
  - {at: 24s, operator: node pool delete edge}
  - {at: 25s, operator: volume create volume.hcl}
  - {at: 32s, operator: "volume status -type host -t '{{range .}}{{.ID}}{{end}}'", keep: volume}
  - {at: 33s, operator: "volume delete -type host ${volume}"}

  # Neither the refused write nor the new encryption is an event.
  - {at: 22s, for: 28s, operator: "operator api /v1/event/stream?topic=Variable", matches: '^([^\n]*app/word[^\n]*\n){2}$', omits: hidden}
  - {at: 23s, operator: var put app/word word=hidden}
  - {at: 24s, operator: var put -check-index=1 app/word word=other, exit: 1}
  - {at: 25s, operator: operator root keyring rotate -now -full}
  - {at: 28s, operator: var purge app/word}

  - at: 22s
    for: 28s
    operator: operator api /v1/event/stream?topic=Deployment:web
    matches: '(?s)PlanResult.*"Status":"successful".*DeploymentStatusUpdate[^\n]*"Status":"paused".*DeploymentPromotion'
  - at: 22s
    for: 28s
    operator: operator api /v1/event/stream?topic=Service:web
    matches: '^([^\n]*"ServiceRegistration"[^\n]*\n){2,3}([^\n]*"ServiceDeregistration"[^\n]*\n){2}$'
  - at: 22s
    for: 28s
    operator: operator api /v1/event/stream?topic=Job:web
    matches: '(?s)JobRegistered.*JobDeregistered.*JobBatchDeregistered[^\n]*\n$'
  - {at: 22s, for: 28s, operator: "operator api /v1/event/stream?topic=Serving", says: ServingChanged}
  - {at: 22s, for: 28s, operator: "operator api /v1/event/stream?topic=Evaluation:web", says: EvaluationUpdated, omits: '"big"'}
  - {at: 23s, run: web.nomad}
  - {at: 28s, run: web.nomad, vars: {tag: two}}
  - {at: 31s, operator: "job deployments -latest -t {{.ID}} web", keep: deployment}
  - {at: 32s, operator: "deployment pause ${deployment}"}
  - {at: 33s, operator: "deployment resume -detach ${deployment}"}
  - {at: 34s, operator: "deployment promote -detach ${deployment}"}
  - {at: 38s, stop: web}
  - {at: 43s, operator: system gc}

  # A problem opens at its second search, and is resolved after four searches without it.
  - {at: 23s, run: jobs/big.nomad}
  - {at: 22s, for: 1900ms, operator: "operator api /v1/event/stream?topic=Problem", omits: Problem}
  - {at: 22s, for: 10800ms, operator: "operator api /v1/event/stream?topic=Problem:big", says: ProblemOpened, omits: Resolved}
  - {at: 30s, stop: big, purge: true}
  - at: 22s
    for: 13s
    operator: operator api /v1/event/stream?topic=Problem:big
    matches: '^[^\n]*ProblemOpened[^\n]*\n[^\n]*ProblemResolved[^\n]*\n$'
  - {at: 22s, for: 28s, operator: operator api /v1/event/stream, omits: [ProblemOpened, ServingChanged]}

  - at: 22s
    for: 28s
    operator: operator api /v1/event/stream?topic=Node
    matches: '(?s)NodeRegistration.*NodeEligibility.*NodeDrain.*NodeDeregistration'
  - {at: 40s, on: client-1, operator: "node status -self -t {{.ID}}", keep: node}
  - {at: 44s, operator: "node eligibility -disable ${node}"}
  - {at: 45s, operator: "node drain -enable -yes -detach ${node}"}
  - {at: 47s, operator: "operator api -X PUT /v1/node/${node}/purge"}
  # A late reader gets the last 100 changes in their order, although a worker formats so many.
  - {at: 48s, for: 2s, operator: operator api /v1/event/stream, matches: '(?s)JobBatchDeregistered.*NodeDrain.*NodeDeregistration'}
until: 51s
expect:
  - {job: big, unplaced: true}
require: [a job was stopped]
