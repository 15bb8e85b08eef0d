# Groups that may move, and groups that must stay, run on one node while another is empty. The plan of a rebalance tells them apart.
name: rebalance-plans
about: The reasons to stay are those of docs/jobs/rebalance.md. A rebalance makes only the moves of the plan that it is given.
cluster:
  servers: 1
  clients:
    - {name: a, datacenter: east, machine: {docker: true}, config: &volume {client: {host_volume: {data: {path: /srv/data}}}}}
    - {name: b, datacenter: west, machine: {docker: true, memory_mb: 1000}, config: *volume}
images:
  "*": {present: true}
files:
  mixed.nomad: |
    job "mixed" {
      update { min_healthy_time = "100ms" }
      dynamic "group" {
        for_each = ["even", "prefers", "plain", "volume", "sticky", "mount", "local", "parent", "pinned", "large"]
        labels   = [group.value]
        content {
          count = group.value == "even" ? 2 : 1
          ephemeral_disk { sticky = group.value == "sticky" }
          migrate {
            max_parallel     = group.value == "pinned" ? 0 : 1
            min_healthy_time = "100ms"
          }
          dynamic "spread" {
            for_each = group.value == "even" ? [1] : []
            content { attribute = "${node.datacenter}" }
          }
          dynamic "affinity" {
            for_each = contains(["even", "plain", "parent"], group.value) ? [] : [1]
            content {
              attribute = "${node.datacenter}"
              value     = "west"
            }
          }
          dynamic "volume" {
            for_each = group.value == "volume" ? [1] : []
            labels   = ["data"]
            content {
              type   = "host"
              source = "data"
            }
          }
          task "app" {
            driver = "docker"
            config {
              image   = "example/app:1"
              volumes = lookup({ mount = ["db:/data"], local = ["local/db:/data"], parent = ["../alloc/db:/data"] }, group.value, [])
            }
            resources { memory = group.value == "large" ? 1001 : 16 }
          }
        }
      }
    }
timeline:
  - {at: 27.8s, operator: job plan mixed.nomad, exit: 1, says: 'Several nodes have a volume "data"'}
  - {at: 28s, operator: node eligibility -self -disable, "on": b}
  - at: 28.4s
    operator: job run -detach mixed.nomad
    says: mounts "db", which is a directory of its allocation
    omits: local/db
  - {at: 28.6s, operator: operator api -X PUT /v1/operator/rebalance/plan, says: ['"Moves":[]', a deployment is in progress]}
  - {at: 33s, operator: operator api -X PUT /v1/operator/rebalance/plan, matches: '"PlanID":"(\w+)"', keep: old, says: '"Moves":[]'}
  - {at: 33.2s, operator: node eligibility -self -enable, "on": b}
  - at: 33.6s
    operator: operator api -X PUT /v1/operator/rebalance/plan
    matches: '"PlanID":"(\w+)"'
    keep: plan
    says:
      - mixed.even[1]
      - mixed.prefers[0]
      - mixed.local[0]
      - '"plain","Reason":"it has no spread or affinity'
      - '"volume","Reason":"it uses the volume'
      - '"sticky","Reason":"its ephemeral disk is sticky'
      - '"mount","Reason":"task \"app\" mounts data from its node'
      - '"pinned","Reason":"its migrate.max_parallel is 0'
      - '"large","Reason":"b would be better, but has no room (memory)'
    omits: mixed.even[0]
  - {at: 33.8s, operator: operator api /v1/operator/rebalance, input: '{"PlanID": "${old}"}', says: the moves differ}
  - {at: 34s, operator: operator api /v1/operator/rebalance, input: '{"PlanID": "${plan}"}', matches: '"RebalanceID":"\w'}
  - {at: 34.1s, operator: operator api -X PUT /v1/operator/rebalance, says: is still running}
  - {at: 34.2s..35s, restart: server-1}
  - at: 56s
    operator: operator api -filter ClientStatus==running /v1/job/mixed/allocations?count_by=NodeName
    says: '[{"Value":"a","Count":8},{"Value":"b","Count":3}]'
  - {at: 56s, operator: operator api -X PUT /v1/operator/rebalance, says: ['"RebalanceID":""', '"even","Reason":"no node is better']}
  - {at: 56s, operator: operator api -X DELETE /v1/operator/rebalance, says: no rebalance is running}
  # A one-off command shares no writable data with the job.
  - {at: 56.2s, operator: 'operator api -X PUT /v1/job/mixed/exec?group=local', says: '"OmittedVolumes":[]'}
  - {at: 56.2s, operator: 'operator api -X PUT /v1/job/mixed/exec?group=parent', says: '"OmittedVolumes":["../alloc/db"]'}
until: 57s
require: [a rebalance moved an allocation]
