# The audit logs of three agents cannot be written. One log is enforced, one has filters, and one is best-effort.
name: audit-filters
about: >
  A request that needs a record is refused and has no effect. Health checks, metrics and filtered requests still
  work.
cluster:
  servers: 1
  clients: 3
  nodes:
    client-1: {config: {audit: {enabled: true}}}
    client-2:
      config:
        audit:
          enabled: true
          filter:
            reads: {type: HTTPEvent, endpoints: [/v1/job*, /v1/var/*], stages: ["*"], operations: [GET]}
            ends: {type: HTTPEvent, endpoints: [/v1/nodes], stages: [OperationComplete], operations: ["*"]}
            starts: {type: HTTPEvent, endpoints: [/v1/namespaces], stages: [OperationReceived], operations: ["*"]}
    client-3: {config: {audit: {enabled: true, sink: {audit: {delivery_guarantee: best-effort}}}}}
timeline:
  - {at: 22s, on: client-1, operator: var put app/before word=one}
  - {at: 23s..24s, disk_full: clients, for: 5s}
  - &refused {at: 25s, on: client-1, operator: "operator api -verbose /v1/jobs", says: [< 500, audit log cannot be written]}
  - {<<: *refused, on: client-2, operator: "operator api -verbose /v1/nodes"}
  - {<<: *refused, on: client-2, operator: "operator api -verbose /v1/evaluations"}
  - &write {<<: *refused, on: client-2, operator: "operator api -verbose -X PUT /v1/var/app/refused", input: '{"Items": {"a": "b"}}'}
  - &served {at: 25s, on: client-1, operator: "operator api -verbose /v1/agent/health", says: < 200}
  - {<<: *served, on: client-2, operator: "operator api -verbose /v1/jobs?prefix=a"}
  - {<<: *served, on: client-2, operator: "operator api -verbose /v1/var/app/before"}
  - {<<: *served, on: client-2, operator: "operator api -verbose /v1/namespaces"}
  - {at: 25s, on: client-3, operator: var put app/unrecorded word=two}
  - {at: 27s, on: client-1, operator: operator metrics -format=prometheus, matches: 'agent_audit_failures\S* [1-9]'}
  - {at: 31s..32s, disk_hang: client-1, for: 14s}
  - {<<: *write, at: 33s, on: client-1}
  - {at: 48s, on: client-1, operator: var list, says: [app/before, app/unrecorded], omits: refused}
until: 49s
require: [a disk refused an operation]
