# Jobs with affinities and spreads are placed on four nodes, under both algorithms, and a failed allocation avoids its node.
name: placement-scores
about: The scores are those of Nomad's scheduler, which docs/jobs/placement.md describes. The nodes of each pool have one clear winner.
cluster:
  servers: 1
  clients:
    - {name: a, datacenter: east, meta: {disk: ssd}, machine: &large {cpu_mhz: 4000, memory_mb: 4000}}
    - {name: b, datacenter: east, meta: {disk: hdd}, machine: {cpu_mhz: 2000, memory_mb: 2000}}
    - {name: c, datacenter: west, meta: {disk: hdd}, machine: *large}
    - {name: d, datacenter: north, machine: *large}
tasks:
  broken: {runs: 100ms, exit_code: 1}
files:
  ranked.nomad: |
    variables {
      id          = ""
      count       = 1
      size        = 10
      datacenters = "*"
      of_job      = 0
      of_group    = 0
      of_task     = 0
      spread      = ""
    }
    variable "targets" {
      type    = map(number)
      default = {}
    }
    job "ranked" {
      id          = var.id
      datacenters = [var.datacenters]
      update { max_parallel = 0 }
      dynamic "affinity" {
        for_each = var.of_job == 0 ? [] : [1]
        content {
          attribute = "${meta.disk}"
          value     = "hdd"
          weight    = var.of_job
        }
      }
      group "app" {
        count = var.count
        restart { attempts = 0 }
        reschedule {
          unlimited      = false
          attempts       = 1
          interval       = "1h"
          delay          = "1s"
          delay_function = "constant"
        }
        dynamic "affinity" {
          for_each = var.of_group == 0 ? [] : [1]
          content {
            attribute = "${node.datacenter}"
            value     = "east"
            weight    = var.of_group
          }
        }
        dynamic "spread" {
          for_each = compact([var.spread])
          content {
            attribute = spread.value
            dynamic "target" {
              for_each = var.targets
              labels   = [target.key]
              content { percent = target.value }
            }
          }
        }
        task "app" {
          driver = "raw_exec"
          config { command = "/bin/app" }
          resources {
            cpu    = var.size
            memory = var.size
          }
          dynamic "affinity" {
            for_each = var.of_task == 0 ? [] : [1]
            content {
              attribute = "${node.unique.name}"
              value     = "d"
              weight    = var.of_task
            }
          }
        }
      }
    }
timeline:
  # Half of a node scores (20 - 2 * 10^0.5) / 18, and a quarter (20 - 2 * 10^0.75) / 18.
  - {at: 28s, run: ranked.nomad, vars: {id: packed, size: 1000, datacenters: east}}
  - {at: 28.4s, operator: operator api /v1/job/packed/allocations, matches: '"ID":"([^"]+)"', keep: alloc, says: '"NodeName":"b"'}
  - {at: 28.6s, operator: 'alloc status -json ${alloc}', says: ['"binpack": 0.7597', '"binpack": 0.4862']}
  - {at: 28.8s, operator: job stop -detach packed}
  - {at: 29s, operator: operator scheduler set-config -scheduler-algorithm=spread}
  - {at: 30s, run: ranked.nomad, vars: {id: loose, size: 1000, datacenters: east}}
  - {at: 30.4s, operator: operator api /v1/job/loose/allocations, says: '"NodeName":"a"'}
  - {at: 30.6s, operator: job stop -detach loose}
  - {at: 30.8s, operator: operator scheduler set-config -scheduler-algorithm=binpack}
  - {at: 32s, run: ranked.nomad, vars: {id: both, of_job: 60, of_group: 40}}
  - {at: 32s, run: ranked.nomad, vars: {id: avoids, of_job: 40, of_group: -60}}
  - {at: 32s, run: ranked.nomad, vars: {id: task, of_job: -20, of_group: 30, of_task: 50}}
  - {at: 32s, run: ranked.nomad, vars: {id: apart, count: 2, datacenters: east}}
  - {at: 32s, run: ranked.nomad, vars: {id: even, count: 6, spread: '${node.datacenter}'}}
  - {at: 32s, run: ranked.nomad, vars: {id: shares, count: 4, spread: '${node.datacenter}', targets: '{west=75,north=25}'}}
  - {at: 32s, run: ranked.nomad, vars: {id: rest, count: 4, spread: '${meta.disk}', targets: '{ssd=50}'}}
  - {at: 32s, run: ranked.nomad, vars: {id: broken, of_task: 30, of_job: -70}}
  - {at: 33s, operator: operator api /v1/job/both/allocations, says: '"NodeName":"b"'}
  - {at: 33s, operator: operator api /v1/job/avoids/allocations, says: '"NodeName":"c"'}
  - {at: 33s, operator: operator api /v1/job/task/allocations, matches: '"ID":"([^"]+)"', keep: alloc, says: '"NodeName":"d"'}
  - {at: 33.2s, operator: 'alloc status -json ${alloc}', says: ['"node-affinity": 0.5', '"node-affinity": 0.3', '"node-affinity": -0.2']}
  - {at: 33s, operator: operator api /v1/job/apart/allocations, says: ['"NodeName":"a"', '"NodeName":"b"']}
  - {at: 33s, operator: 'operator api /v1/job/even/allocations?count_by=NodeName', says: ['"c","Count":2', '"d","Count":2']}
  - {at: 33s, operator: 'operator api /v1/job/shares/allocations?count_by=NodeName', says: ['"c","Count":3', '"d","Count":1']}
  - {at: 33s, operator: 'operator api /v1/job/rest/allocations?count_by=NodeName', says: '"a","Count":2', omits: '"d"'}
  # The scores of a higher count include the allocations that exist.
  - {at: 34s, operator: job scale -detach shares 8}
  - {at: 37s, operator: 'operator api /v1/job/broken/allocations?count_by=NodeName', says: ['"a","Count":1', '"d","Count":1']}
  - {at: 37.2s, operator: job stop -detach broken}
until: 38s
expect:
  - {job: even, running: 6}
require: [an allocation failed]
