# Objects change while a server is still computing the blocking queries that wait for them.
name: changes-during-queries
about: >
  A query that has read the state before a change must not go on to wait for that change. A later step undoes each change before
  the query's time is up.
cluster: {servers: 1, clients: 0}
disks: {write: 10us, sync: 20us..40us}  # a write commits in less time than a query takes
timeline:
  - {at: 8s, operator: var put app colour=red}
  - &index {at: 9s, operator: operator api /v1/status/index, matches: '(\d+)', keep: i}
  - {at: 10s, operator: operator api -X PUT /v1/var/app, input: '{"Items": {"colour": "blue"}}'}
  - &query {at: 10.00003s..10.0001s, times: 3, operator: 'operator api /v1/var/app?index=${i}&wait=9s', says: blue}
  - {at: 12s, operator: var put -force app colour=red}
  - {<<: *index, at: 13s}
  - {at: 14s, operator: operator api -X DELETE /v1/var/app}
  - {<<: *query, at: 14.00003s..14.0001s, operator: 'operator api /v1/vars?index=${i}&wait=9s', says: "[]"}
  - {at: 16s, operator: var put app colour=red}
  - {<<: *index, at: 17s}
  - {at: 18s, operator: operator api -X PUT /v1/namespace/shop, input: '{"Name": "shop"}'}
  - {<<: *query, at: 18.00003s..18.0001s, operator: 'operator api /v1/namespaces?index=${i}&wait=9s', says: shop}
  - {at: 20s, operator: namespace delete shop}
until: 22s
require: [a leader was elected]
