# An operator plans jobs, inspects a blocked job, and pauses the scheduler to delete queued evaluations.
name: scheduler-controls
about: >
  Follows the runbook for a flood of evaluations. The output of `job plan` must match what happens, and placement
  metrics must name the missing resource.
cluster:
  servers: 1
  clients: [{count: 2, class: small}]
  machine: {cpu_mhz: 4000, memory_mb: 1024}
  config:
    default_scheduler_config: {scheduler_algorithm: spread, preemption_config: {service_scheduler_enabled: true}}
    client_introduction: {enforcement: warn}
    min_heartbeat_ttl: 2s
timeline:
  - {at: 28s, operator: operator scheduler get-config, exit: 0, says: spread}
  - {at: 29s, operator: job plan jobs/hello.nomad, exit: 1, says: All tasks successfully allocated}
  - {at: 30s, run: jobs/fleet.nomad, count: 10}
  - {at: 35s, operator: job plan jobs/fleet.nomad, exit: 1, says: "(292 create, 8 in-place update)"}
  - {at: 36s, operator: job status fleet, exit: 0, says: 'Dimension "memory" exhausted on 2 nodes'}
  - {at: 45s, operator: operator metrics -format=prometheus, says: 'blocked_evals_total_blocked{host="server-1"} 1'}
  - {at: 46s, operator: operator metrics -format=prometheus, says: 'job="fleet",namespace="default"} 512'}
  - {at: 47s, operator: operator metrics -format=prometheus, says: 'node_class="small",node_pool="default"} 512'}
  - {at: 50s, operator: operator scheduler set-config -pause-eval-broker=true, exit: 0}
  - {at: 52s, stop: fleet}
  - {at: 53s, run: jobs/fleet.nomad, id: later, count: 2}
  - {at: 54s, run: jobs/fleet.nomad, id: flood, count: 0}
  - {at: 56s, operator: operator metrics -format=prometheus, says: 'broker_total_ready{host="server-1"} 3'}
  - {at: 58s, operator: "eval delete -yes -filter 'JobID == \"flood\"'", exit: 0, says: deleted 1 evaluation}
  - {at: 60s, chance: 50%, crash: leader, for: 2s}
  - {at: 75s, operator: operator scheduler set-config -pause-eval-broker=false, exit: 0}
until: 90s
expect:
  - {always: job fleet running = 8 and job later live = 0, from: 50s, to: 74s}
  - {eventually: job fleet running = 0 and job later running = 2, from: 75s, within: 10s}
  - {logs: node registration without introduction token}
require: [an evaluation was blocked]
