# Templates use most functions, and ask similar questions about services and variables. Every result is known.
name: template-results
about: >
  Queries that differ only in a tag, a count or a prefix must not share an answer. The files follow their inputs, also
  after a restart of the agent.
cluster:
  servers: 1
  clients: [{count: 1, meta: {rack: r1}}]
timeline:
  - {at: 10s, operator: var put nomad/jobs/queries colour=red size=1}
  - {at: 12s, run: jobs/queries.nomad}
  - every: 35s
    from: 35s
    to: 80s
    operator: alloc fs -job -group reader queries reader/local/services
    says: blue=(web 8001 [all blue] queries dc1) green=(8002) all=2 serving=2 chosen=1,2 none=0,0 names=(web [all blue green])
  - at: 35s
    operator: alloc fs -job -group reader queries reader/local/variables
    says: job=red [colour size] nomad/jobs/queries group=false list=(nomad/jobs/queries;) below=0 {{ kept }}
  - {at: 40s, restart: clients}
  - {at: 45s, operator: var put -force nomad/jobs/queries colour=blue}
  - {at: 45s, operator: var put nomad/jobs/queries/reader a=b}
  - at: 70s
    operator: alloc fs -job -group reader queries reader/local/variables
    says: job=blue [colour] nomad/jobs/queries group=true list=(nomad/jobs/queries;nomad/jobs/queries/reader;) below=1
  - {at: 70s, operator: job allocs -json queries, says: "successfully ran script /bin/echo with arguments [reload]"}
  - {at: 70s, operator: alloc fs -job -group reader queries reader/local/copy, says: copy of first=red.}
  - {at: 75s, operator: job scale -detach queries green 0}
  - at: 100s
    operator: alloc fs -job -group reader queries reader/local/services
    says: green=() all=1 serving=1 chosen=1,1 none=0,0 names=(web [all blue])
until: 105s
expect:
  - {job: queries, running: 2}
  - {never: allocation failed}
require: [a template was written]
