# Namespaces and node pools restrict and configure jobs, which preempt each other and wait in a queue.
name: pools-and-priorities
about: Each limit is tried from both sides, such as a priority that is 9 or 10 higher. Two namespaces use the same job ID.
cluster:
  servers: 1
  clients:
    - {name: small, pool: small, machine: {memory_mb: 1000}}
    - {name: night, pool: night, machine: {memory_mb: 1000}}
    - {name: plain, config: {client: {node_max_allocs: 2}}}
files:
  team.json: >
    {"Name": "team", "NodePoolConfiguration": {"Default": "small", "Allowed": ["ni*"]},
     "Capabilities": {"DisabledTaskDrivers": ["exec"]}}
  guests.json: >
    {"Name": "guests", "NodePoolConfiguration": {"Denied": ["ni*"]}, "Capabilities": {"DisabledNetworkModes": ["host"]}}
  night.hcl: |
    node_pool "night" {
      scheduler_config { memory_oversubscription_enabled = true }
      batch_queue {
        fifo {}
      }
    }
  greedy.nomad: |
    variable "pool" {}
    job "greedy" {
      node_pool = var.pool
      task "app" {
        driver = "raw_exec"
        config { command = "/bin/app" }
        resources {
          memory     = 16
          memory_max = 2000
        }
      }
    }
timeline:
  - {at: 28s, operator: namespace apply -json team.json}
  - {at: 28.2s, operator: namespace apply -json guests.json}
  - {at: 28.4s, operator: node pool apply night.hcl}
  - {at: 28.4s, operator: operator scheduler set-config -memory-oversubscription=false}
  - at: 28.6s
    operator: job plan -namespace team -var pool=default jobs/adjustable.nomad
    exit: 255
    says: not allowed to run in node pool
  - {at: 28.8s, operator: job plan -namespace team -var pool=night jobs/adjustable.nomad, exit: 1, says: All tasks successfully allocated}
  - {at: 29s, operator: job plan -namespace team -var driver=exec jobs/adjustable.nomad, exit: 255, says: is not allowed in namespace}
  - at: 29.2s
    operator: job plan -namespace guests -var pool=night jobs/adjustable.nomad
    exit: 255
    says: not allowed to run in node pool
  - {at: 29.4s, operator: "job plan -namespace guests -var 'ports=[{}]' jobs/adjustable.nomad", exit: 255, says: network mode}
  - {at: 29.6s, operator: job plan -var pool=none jobs/adjustable.nomad, exit: 255, says: nonexistent node pool}
  - {at: 29.8s, operator: job plan -var pool=all -var type=system jobs/adjustable.nomad, exit: 1, says: (3 create)}
  - {at: 30s, operator: job plan -var count=2 jobs/adjustable.nomad, exit: 1, says: All tasks successfully allocated}
  - {at: 30.2s, operator: job plan -var count=3 jobs/adjustable.nomad, exit: 1, says: max allocation exceeded}
  - {at: 30.4s, operator: job run -detach -var pool=default greedy.nomad, says: memory_max value will be ignored}
  - {at: 30.6s, operator: job run -detach -var pool=night greedy.nomad, omits: will be ignored}
  # The small node is full.
  - {at: 30.8s, operator: job run -detach -namespace team -var id=low -var priority=20 -var memory=400 jobs/adjustable.nomad}
  - {at: 31s, run: jobs/adjustable.nomad, vars: {id: middle, pool: small, priority: 30, memory: 400}}
  - {at: 31.2s, run: jobs/adjustable.nomad, vars: {id: tiny, pool: small, priority: 10, memory: 100}}
  - {at: 32.2s, operator: "node pool jobs -namespace '*' -t '{{range .}}{{.ID}},{{end}}' small", says: 'middle,tiny,low,', omits: greedy}
  - at: 32.4s
    operator: job plan -var pool=small -var priority=90 -var memory=500 jobs/adjustable.nomad
    exit: 1
    says: '"memory" exhausted'
    omits: Preemptions
  - at: 32.6s
    operator: job plan -var pool=small -var type=system -var priority=30 -var memory=500 jobs/adjustable.nomad
    exit: 1
    says: [Preemptions, low]
    omits: [middle, tiny]
  - {at: 32.8s, operator: operator scheduler set-config -preempt-service-scheduler=true -preempt-system-scheduler=false}
  - {at: 33s..34s, restart: server-1}
  - at: 39s
    operator: job plan -var pool=small -var type=system -var priority=90 -var memory=500 jobs/adjustable.nomad
    says: '"memory" exhausted'
    omits: Preemptions
  - at: 39.2s
    operator: job plan -var pool=small -var type=batch -var priority=90 -var memory=500 jobs/adjustable.nomad
    exit: 1
    omits: Preemptions
  - at: 39.4s
    operator: job plan -var pool=small -var priority=29 -var memory=500 jobs/adjustable.nomad
    exit: 1
    says: '"memory" exhausted'
    omits: Preemptions
  - at: 39.6s
    operator: job plan -var pool=small -var priority=90 -var memory=200 jobs/adjustable.nomad
    exit: 1
    says: tiny
    omits: [middle, low]
  - at: 39.8s
    operator: job plan -var pool=small -var priority=90 -var memory=600 jobs/adjustable.nomad
    exit: 1
    says: [low, tiny]
    omits: middle
  - at: 40s
    operator: job plan -var pool=small -var priority=40 -var memory=1000 jobs/adjustable.nomad
    exit: 1
    says: [low, middle, tiny]
  - at: 40.2s
    operator: job plan -var id=low -var pool=small -var priority=30 -var memory=500 jobs/adjustable.nomad
    exit: 1
    says: Preemptions
  - {at: 40.4s, operator: namespace delete team, exit: 1, says: non-terminal jobs}
  - {at: 40.6s, operator: node pool delete small, exit: 1, says: [non-terminal jobs, has nodes]}
  # The second job holds up the third, although that would fit.
  - {at: 40.8s, run: jobs/adjustable.nomad, vars: {id: zero, type: batch, pool: night, memory: 600}}
  - {at: 41s, run: jobs/adjustable.nomad, vars: {id: yard, type: batch, pool: night, memory: 600}}
  - {at: 41.2s, run: jobs/adjustable.nomad, vars: {id: extra, type: batch, pool: night}}
  - at: 42.2s
    operator: 'operator api /v1/queue/jobs?node_pool=night&sort=priority'
    matches: '"fifo".*"yard"[^}]*"placing".*"extra"[^}]*"queued"'
    omits: zero
  - {at: 42.4s, operator: 'operator api /v1/queue/jobs?node_pool=night&per_page=1', says: extra, omits: yard}
  - {at: 42.6s, operator: 'operator api /v1/queue/jobs?node_pool=night&per_page=1&next_token=1', says: yard, omits: extra}
  - {at: 42.8s, operator: 'operator api /v1/queue/jobs?node_pool=night&namespace=team', says: '"Workloads":[]'}
  - {at: 43s, operator: job stop -detach zero}
until: 44s
expect:
  - {always: job extra live = 0, to: 43s}
  - {eventually: job yard running = 1 and job extra running = 1, from: 43s, within: 30s}
require: [a queue released a job]
