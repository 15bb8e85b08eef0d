# Jobs with each kind of constraint, device, port and size are planned for three kinds of nodes.
name: placement-rules
about: >
  There are one, two and four nodes of the three kinds, so the number of a system job's allocations tells which kinds meet its
  rule. The expected numbers follow from docs/jobs/placement.md and devices.md.
cluster:
  servers: 1
  clients:
    - name: a
      datacenter: east-1
      class: small
      meta: {size: "9", limit: "10", load: "0.5", release: 1.2.0, tags: "ssd, fast", rack: r1}
      machine:
        cpu_mhz: 2000
        cores: 2
        memory_mb: 2048
        disk_mb: 20000
        devices: {nvidia/gpu/T4: {count: 12, attributes: {memory: 16 GiB, clock: 1.5 GHz, ecc: true}}}
      config:
        client:
          reserved: {cpu: 500, memory: 1024, disk: 5000, reserved_ports: "22,8000-8010"}
          host_volume: {certs: {path: /srv/certs, read_only: true}}
    - name: b
      count: 2
      datacenter: east-2
      class: large
      meta: {size: "10", limit: "10", load: "2.25", release: 1.3.0-beta, tags: ssd, rack: r2}
      machine: {devices: {nvidia/gpu/A100: {count: 12, attributes: {memory: 40000 MB, clock: 900 MHz, ecc: false}}}}
      config:
        client:
          host_volume: {certs: {path: /srv/certs}}
          host_network: {private: {cidr: 10.0.0.0/8, reserved_ports: "9000"}}
    - {name: c, count: 4, datacenter: west, class: large, meta: {size: "100", load: "10.5", release: 2.0.1}}
files:
  rules.nomad: |
    locals {
      # Each name ends in the number of nodes that must meet the rule.
      of_nodes = {
        equal-2         = ["$${meta.size}", "=", "10"]
        unequal-5       = ["$${meta.tags}", "!=", "ssd"]
        less-1          = ["$${meta.size}", "<", "10"]
        at-most-3       = ["$${meta.size}", "<=", "10"]
        greater-4       = ["$${meta.size}", ">", "10"]
        at-least-6      = ["$${meta.size}", ">=", "10"]
        fraction-3      = ["$${meta.load}", "<", "3"]
        string-1        = ["$${node.datacenter}", "<", "east-2"]
        absent-3        = ["$${meta.rack}", "<", "r9"]
        two-sides-1     = ["$${meta.size}", "<", "$${meta.limit}"]
        regexp-3        = ["$${node.datacenter}", "regexp", "st-[12]"]
        version-1       = ["$${meta.release}", "version", ">= 1.2, < 2"]
        pessimistic-1   = ["$${meta.release}", "version", "~> 1.1"]
        other-version-6 = ["$${meta.release}", "version", "!= 1.2"]
        semver-3        = ["$${meta.release}", "semver", ">= 1.2, < 2"]
        early-3         = ["$${meta.release}", "semver", "< 1.3.0"]
        late-6          = ["$${meta.release}", "semver", "> 1.3.0-alpha"]
        all-of-1        = ["$${meta.tags}", "set_contains", "fast,ssd"]
        any-of-3        = ["$${meta.tags}", "set_contains_any", "fast,ssd"]
        set-3           = ["$${meta.tags}", "is_set", ""]
        not-set-4       = ["$${meta.tags}", "is_not_set", ""]
        class-6         = ["$${node.class}", "=", "large"]
        pool-7          = ["$${node.pool}", "=", "default"]
        name-1          = ["$${node.unique.name}", "=", "b-1"]
        hostname-1      = ["$${attr.unique.hostname}", "=", "c-3"]
        unique-meta-1   = ["$${meta.unique.slot}", "=", "1"]
      }
      of_devices = {
        bytes-2    = ["gpu", "$${device.attr.memory}", ">", "16384 MiB"]
        decimal-3  = ["gpu", "$${device.attr.memory}", "<", "38 GiB"]
        no-unit-0  = ["gpu", "$${device.attr.memory}", ">", "1024"]
        hertz-1    = ["nvidia/gpu", "$${device.attr.clock}", ">=", "1500 MHz"]
        boolean-1  = ["gpu", "$${device.attr.ecc}", "=", "true"]
        model-2    = ["gpu", "$${device.model}", "!=", "T4"]
        lacking-0  = ["gpu", "$${device.attr.power}", "is_set", ""]
        id-1       = ["gpu", "$${device.ids}", "set_contains", "T4-9"]
        label-2    = ["nvidia/gpu/A100", "$${device.type}", "=", "gpu"]
        vendor-0   = ["amd/gpu", "$${device.type}", "=", "gpu"]
      }
    }
    job "rules" {
      type = "system"
      dynamic "group" {
        for_each = merge(local.of_nodes, local.of_devices)
        labels   = [group.key]
        content {
          task "app" {
            driver = "raw_exec"
            config { command = "/bin/app" }
            dynamic "constraint" {
              for_each = length(group.value) == 3 ? [group.value] : []
              content {
                attribute = constraint.value[0]
                operator  = constraint.value[1]
                value     = constraint.value[2]
              }
            }
            resources {
              cpu    = 10
              memory = 10
              dynamic "device" {
                for_each = length(group.value) == 4 ? [group.value] : []
                labels   = [device.value[0]]
                content {
                  constraint {
                    attribute = device.value[1]
                    operator  = device.value[2]
                    value     = device.value[3]
                  }
                }
              }
            }
          }
        }
      }
    }
  stages.nomad: |
    # The group needs its sidecar, and the largest of its three stages. A poststart task belongs to the main stage.
    variables {
      init = 100
      main = 100
      last = 100
    }
    job "stages" {
      type = "system"
      group "app" {
        dynamic "task" {
          for_each = {
            sidecar = ["prestart", 224], init = ["prestart", var.init], main = ["", var.main], later = ["poststart", 100],
            last = ["poststop", var.last],
          }
          labels = [task.key]
          content {
            driver = "raw_exec"
            config { command = "/bin/app" }
            resources { memory = task.value[1] }
            dynamic "lifecycle" {
              for_each = compact([task.value[0]])
              content {
                hook    = lifecycle.value
                sidecar = task.key == "sidecar"
              }
            }
          }
        }
      }
    }
timeline:
  - {at: 28s, operator: node meta apply unique.slot=1, "on": c-2}
  - at: 36s
    operator: >-
      job plan -t '{{range $name, $group := .Annotations.DesiredTGUpdates}}{{if $group.Place}}{{$name}}={{$group.Place}}
      {{end}}{{end}}' rules.nomad
    exit: 1
    says: >-
      absent-3=3 all-of-1=1 any-of-3=3 at-least-6=6 at-most-3=3 boolean-1=1 bytes-2=2 class-6=6 decimal-3=3 early-3=3 equal-2=2
      fraction-3=3 greater-4=4 hertz-1=1 hostname-1=1 id-1=1 label-2=2 late-6=6 less-1=1 model-2=2 name-1=1 not-set-4=4
      other-version-6=6 pessimistic-1=1 pool-7=7 regexp-3=3 semver-3=3 set-3=3 string-1=1 two-sides-1=1 unequal-5=5
      unique-meta-1=1 version-1=1
    omits: -0=
  # The small node has exactly 1500 MHz, 1024 MB of memory and 15000 MB of disk for tasks.
  - at: 36.2s
    operator: job plan -var type=system -var cpu=1500 -var memory=1024 -var disk=15000 jobs/adjustable.nomad
    exit: 1
    says: (7 create)
  - {at: 36.4s, operator: job plan -var type=system -var cpu=1501 jobs/adjustable.nomad, exit: 1, says: '"cpu" exhausted on 1 nodes'}
  - {at: 36.6s, operator: job plan -var type=system -var memory=1025 jobs/adjustable.nomad, exit: 1, says: '"memory" exhausted on 1 nodes'}
  - {at: 36.8s, operator: job plan -var type=system -var disk=15001 jobs/adjustable.nomad, exit: 1, says: '"disk" exhausted on 1 nodes'}
  - {at: 37s, operator: job plan -var init=800 -var main=700 -var last=800 stages.nomad, exit: 1, says: All tasks successfully allocated}
  - {at: 37.2s, operator: job plan -var init=801 stages.nomad, exit: 1, says: '"memory" exhausted on 1 nodes'}
  - {at: 37.4s, operator: job plan -var main=701 stages.nomad, exit: 1, says: '"memory" exhausted on 1 nodes'}
  - {at: 37.6s, operator: job plan -var last=801 stages.nomad, exit: 1, says: '"memory" exhausted on 1 nodes'}
  - at: 37.8s
    operator: >-
      job plan -var type=system -var 'datacenters=["east-*"]' jobs/adjustable.nomad
    exit: 1
    says: (3 create)
  - at: 38s
    operator: >-
      job plan -var type=system -var 'volumes=[{source="certs"}]' jobs/adjustable.nomad
    exit: 1
    says: (2 create)
  - at: 38.2s
    operator: >-
      job plan -var type=system -var 'volumes=[{source="certs",read_only=true}]' jobs/adjustable.nomad
    exit: 1
    says: (3 create)
  - at: 38.4s
    operator: "job plan -var type=system -var 'ports=[{static=8010}]' jobs/adjustable.nomad"
    exit: 1
    says: http=8010" exhausted on 1 nodes
  - at: 38.6s
    operator: "job plan -var type=system -var 'ports=[{static=8011}]' jobs/adjustable.nomad"
    exit: 1
    says: All tasks successfully allocated
  - at: 38.8s
    operator: >-
      job plan -var type=system -var 'ports=[{host_network="private"}]' jobs/adjustable.nomad
    exit: 1
    says: (2 create)
  - at: 39s
    operator: >-
      job plan -var 'ports=[{host_network="private",static=9000}]' jobs/adjustable.nomad
    exit: 1
    says: http=9000" exhausted on 2 nodes
  # These jobs ask for more than their constraints allow, and are evaluated again when they have all that they can get.
  - {at: 40s, run: jobs/adjustable.nomad, vars: {id: job-hosts, groups: '["x","y"]', count: 4, job_constraints: '[["","distinct_hosts","true"]]'}}
  - {at: 40.2s, run: jobs/adjustable.nomad, vars: {id: group-hosts, groups: '["x","y"]', count: 3, datacenters: '["east-2"]', constraints: '[["","distinct_hosts","true"]]'}}
  - {at: 40.4s, run: jobs/adjustable.nomad, vars: {id: job-racks, groups: '["x","y","z"]', count: 1, job_constraints: '[["$${meta.rack}","distinct_property","1"]]'}}
  - {at: 40.6s, run: jobs/adjustable.nomad, vars: {id: group-classes, groups: '["x","y"]', count: 5, constraints: '[["$${node.class}","distinct_property","2"]]'}}
  - {at: 40.8s, run: jobs/adjustable.nomad, vars: {id: crowd, count: 2, datacenters: '["east-1"]', constraints: '[["","distinct_hosts","false"]]'}}
  - {at: 41s, run: jobs/adjustable.nomad, vars: {id: red, job_constraints: '[["$${meta.colour}","=","red"]]'}}
  - {at: 41.2s, run: jobs/adjustable.nomad, vars: {id: slot, constraints: '[["$${meta.unique.slot}","=","2"]]'}}
  - {at: 41.4s, run: jobs/adjustable.nomad, vars: {id: shares, count: 2, datacenters: '["east-1"]', ports: '[{static=7000,ignore_collision=true}]'}}
  - {at: 41.6s..42.6s, restart: server-1}
  - {at: 52s, operator: job eval -detach job-hosts}
  - {at: 52.2s, operator: job eval -detach job-racks}
  - {at: 52.4s, operator: job eval -detach group-classes}
  - at: 52.6s
    operator: >-
      job plan -var 'datacenters=["east-1"]' -var 'ports=[{static=7000}]' jobs/adjustable.nomad
    exit: 1
    says: port collision
  - at: 52.8s
    operator: >-
      job plan -var id=crowd -var count=2 -var 'constraints=[["","distinct_hosts","true"]]' jobs/adjustable.nomad
    exit: 1
    says: '(1 create/destroy update, 1 in-place update)'
  - at: 53s
    operator: >-
      job plan -var id=crowd -var count=2 -var 'datacenters=["west"]' jobs/adjustable.nomad
    exit: 1
    says: (2 create/destroy update)
  - at: 53.2s
    operator: >-
      job plan -var id=crowd -var count=2 -var 'job_constraints=[["$${meta.size}",">","9"]]' jobs/adjustable.nomad
    exit: 1
    says: (2 create/destroy update)
  # A new distinct constraint also applies on a node that takes no allocations.
  - {at: 53.4s, operator: node eligibility -self -disable, "on": a}
  - at: 53.8s
    operator: >-
      job plan -var id=crowd -var count=2 -var 'constraints=[["","distinct_hosts","true"]]' jobs/adjustable.nomad
    exit: 1
    says: '(1 create/destroy update, 1 in-place update)'
  - at: 53.8s
    operator: >-
      job plan -var id=crowd -var count=2 -var 'job_constraints=[["$${meta.rack}","distinct_property","2"]]' jobs/adjustable.nomad
    says: (2 in-place update)
  - {at: 53.4s, operator: node meta apply colour=red, "on": c-1}
  - {at: 53.6s, operator: node meta apply unique.slot=2, "on": c-4}
until: 55s
expect:
  - {job: job-hosts, running: 7}
  - {job: group-hosts, running: 4}
  - {job: job-racks, running: 2}
  - {job: job-racks, unplaced: true}
  - {job: group-classes, running: 8}
  - {job: crowd, running: 2}
  - {job: shares, running: 2}
  - {eventually: job red running = 1 and job slot running = 1, from: 54s, within: 15s}
require: [an evaluation was blocked]
