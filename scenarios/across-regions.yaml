# An operator works on another region through the first one's agents, until the link between them is cut.
name: across-regions
about: >
  Reads, writes, blocking queries, logs and events are forwarded, and the target region checks the token. A shared object that
  another region uses, or may use, cannot be deleted.
cluster:
  servers: [{count: 1, region: home}, {count: 1, region: away}]
  clients: [{count: 1, region: away}]
  region: home
  acls: true
tasks: {hello: {prints: greeting}}
timeline:
  - {at: 22s, operator: namespace apply team}
  - {at: 22s, operator: namespace apply idle}
  - {at: 22s, operator: "acl token create -type management -t {{.SecretID}}", keep: local}
  - {at: 22s, on: server-2, operator: "acl token create -type management -global -t {{.SecretID}}", keep: global}
  - {at: 22s, operator: operator api /v1/regions, says: '["away","home"]'}
  - {at: 22s, operator: job status -region nowhere, exit: 1, says: No path to region}
  - {at: 24s, operator: "operator api -verbose -token ${local} /v1/jobs?region=away", says: < 403}
  - {at: 24s, operator: "operator api -verbose -token ${global} /v1/jobs?region=away", says: < 200}
  - {at: 24s, for: 6s, operator: "operator api /v1/event/stream?region=away&namespace=team&topic=Job", says: JobRegistered}
  - {at: 24s, for: 6s, operator: "operator api /v1/event/stream?namespace=*&topic=Job", omits: JobRegistered}
  - {at: 25s, run: jobs/hello.nomad, namespace: team, region: away}
  - {at: 25s, operator: var put -region away app/word word=first}
  - {at: 26s, operator: var list, omits: app/word}
  - {at: 26s, on: client-1, operator: var put -region home app/other word=second}
  - {at: 27s, operator: var list, says: app/other}
  - {at: 27s, operator: "operator api /v1/var/app/word?region=away", matches: '"ModifyIndex":(\d+)', keep: index}
  - {at: 28s, operator: "operator api /v1/var/app/word?region=away&index=${index}&wait=50s", says: third}
  - {at: 29s, operator: alloc logs -region away -namespace team -job hello, says: greeting}
  - {at: 29s, operator: namespace delete team, exit: 1, says: away}
  - {at: 30s, operator: operator metrics -format=prometheus, matches: 'rpc_cross_region_away\S* [1-9]'}
  - {at: 46s..48s, on: server-2, operator: var put -force app/word word=third}
  - {at: 50s, partition: server-1 | rest, for: 30s}
  - {at: 51s, operator: namespace delete idle, exit: 1}
  - {at: 51s, on: server-2, operator: namespace apply later, exit: 1}
  - {at: 70s, on: server-2, operator: "operator api -verbose -token ${global} /v1/jobs", says: < 200}
  - {at: 70s, operator: namespace list, says: [idle, team], omits: later}
until: 81s
expect:
  - {job: hello, region: away, running: 1}
require: [a token was copied from another region]
