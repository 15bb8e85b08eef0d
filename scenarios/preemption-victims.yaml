# Plans for an urgent job evict the allocations whose loss does the least harm.
name: preemption-victims
about: >
  The lowest priority goes first, on whichever node it is. Within one priority, a service keeps its last instance and its
  migrate.max_parallel, as docs/jobs/placement.md says.
cluster:
  servers: 1
  clients:
    - {name: a, datacenter: east, machine: {memory_mb: 1000}}
    - {name: b, datacenter: west, machine: {memory_mb: 1000}}
  config: {default_scheduler_config: {preemption_config: {service_scheduler_enabled: true}}}
timeline:
  - {at: 28s, run: jobs/adjustable.nomad, vars: {id: lone, priority: 20, memory: 200, datacenters: '["east"]'}}
  - {at: 28s, run: jobs/adjustable.nomad, vars: {id: pair, priority: 20, memory: 200, count: 2, datacenters: '["east"]'}}
  - {at: 28s, run: jobs/adjustable.nomad, vars: {id: twins, priority: 20, memory: 200, count: 2, datacenters: '["east"]'}}
  - {at: 28s, run: jobs/adjustable.nomad, vars: {id: upper, priority: 30, memory: 900, type: batch, datacenters: '["west"]'}}
  - {at: 28s, run: jobs/adjustable.nomad, vars: {id: port, priority: 35, ports: '[{static=80}]', datacenters: '["west"]'}}
  - &plan
    at: 31s
    operator: job plan -var memory=200 -t '{{range .Annotations.PreemptedAllocs}}[{{.JobID}}]{{end}}' jobs/adjustable.nomad
    exit: 1
    matches: '^\[(pair|twins)\]\s*$'
  - <<: *plan
    operator: job plan -var memory=400 -t '{{range .Annotations.PreemptedAllocs}}[{{.JobID}}]{{end}}' jobs/adjustable.nomad
    matches: '^(\[pair\]\[twins\]|\[twins\]\[pair\])\s*$'
  - <<: *plan
    operator: >-
      job plan -var memory=200 -var count=2 -t '{{range .Annotations.PreemptedAllocs}}[{{.JobID}}]{{end}}' jobs/adjustable.nomad
    matches: '^(\[pair\]\[twins\]|\[twins\]\[pair\])\s*$'
  # Only the holder of the port has to go, although another has a lower priority.
  - <<: *plan
    operator: >-
      job plan -var 'ports=[{static=80}]' -var 'datacenters=["west"]'
      -t '{{range .Annotations.PreemptedAllocs}}[{{.JobID}}]{{end}}' jobs/adjustable.nomad
    matches: '^\[port\]\s*$'
  # Evicted batch work runs again, although it has no reschedule attempts.
  - {at: 32s, run: jobs/adjustable.nomad, vars: {id: urgent, memory: 500, datacenters: '["west"]'}}
  - {at: 33s, operator: operator history -job upper, says: preempted}
  - {at: 33.2s..34.2s, restart: server-1}
  - {at: 42s, operator: job stop -detach urgent}
until: 47s
expect:
  - {eventually: job upper running = 0 and job urgent running = 1, from: 32s, within: 10s}
  - {eventually: job upper running = 1, from: 42s, within: 4s}
require: [a blocked evaluation was woken]
