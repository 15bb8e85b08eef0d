# The metrics of a server and a client follow a service through restarts of its task, a stop and a purge.
name: reported-metrics
about: >
  Gauges must return to zero or vanish with what they count. With an in-memory interval, the JSON has only that interval's
  counts, while Prometheus gets the totals.
cluster:
  servers: 1
  clients: 1
  machine: {memory_mb: 1000, devices: {nvidia/gpu/T4: {ids: [a, b, c], unhealthy: [c]}}}
  config:
    telemetry:
      publish_allocation_metrics: true
      publish_node_metrics: true
      in_memory_collection_interval: 5s
      in_memory_retention_period: 10s
      collection_interval: 5s
      prefix_filter: [-nomad.raft, +nomad.raft.commitTime]
tasks: {hello: {memory_mb: 8}}
timeline:
  - {at: 22s, run: jobs/hello.nomad, count: 2}
  - {at: 23s, run: jobs/hello.nomad, id: large, memory_mb: 990}
  - {at: 24s, operator: "job allocs -t '{{(index . 0).ID}}' hello", keep: alloc}
  - {at: 25s, operator: "alloc restart ${alloc}"}
  - {at: 26s, operator: var put app/first word=one}
  - {at: 26s, operator: var put app/second word=two}
  - &server
    at: 30s
    operator: operator metrics -format=prometheus
    says: nomad_raft_commitTime
    omits: nomad_raft_apply
    matches:
      - 'job_summary_running\S*job="hello"\S* 2\n'
      - 'job_summary_queued\S*job="large"\S* 1\n'
      - 'job_status_running\S* 1\n'
      - 'job_status_pending\S* 1\n'
      - 'blocked_evals_total_blocked\S* 1\n'
      - 'heartbeat_active\S* 1\n'
      - 'rpc_variables_write\S* 2\n'
  - &client
    at: 30s
    on: client-1
    operator: operator metrics -format=prometheus
    matches:
      - 'client_allocated_memory\S* 32\n'
      - 'client_unallocated_memory\S* 968\n'
      - 'client_allocated_cpu\S* 40\n'
      - 'client_allocations_running\S* 2\n'
      - 'client_unallocated_devices\S* 2\n'
      - 'client_unhealthy_devices\S* 1\n'
      - 'client_tasks_running\S* 2\n'
      - 'client_allocs_restart\S* 1\n'
      - 'client_allocs_memory_rss\S* 8(388608|\.388608e\+06)\n'
  - {at: 31s, operator: operator metrics, matches: '"Name":"nomad.nomad.rpc.variables.write"[^}]*"Count":2,'}
  - {at: 32s, stop: large, purge: true}
  - {at: 33s, stop: hello}
  - {at: 43s, operator: operator metrics, omits: rpc.variables.write}
  - <<: *server
    at: 43s
    omits: 'job="large",namespace="default",task_group'
    matches:
      - 'job_summary_running\S*job="hello"\S* 0\n'
      - 'job_summary_complete\S*job="hello"\S* 2\n'
      - 'job_status_dead\S* 1\n'
      - 'blocked_evals_total_blocked\S* 0\n'
      - 'rpc_variables_write\S* 2\n'
  - <<: *client
    at: 43s
    omits: client_allocs_memory_rss
    matches: ['client_allocated_memory\S* 0\n', 'client_unallocated_memory\S* 1000\n', 'client_allocations_terminal\S* 2\n']
until: 44s
expect:
  - {job: large, unplaced: true}
require: [a job was stopped]
