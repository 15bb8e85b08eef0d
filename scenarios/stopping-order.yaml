# A group with shutdown delays restarts one task, then all, and stops.
name: stopping-order
about: >
  The group's delay applies only when the whole group restarts or stops, and comes before the task's. A group's service stays
  listed while one task restarts, and a deleted registration returns with that restart.
cluster: {servers: 1, clients: 1}
files:
  web.nomad: |
    job "web" {
      group "web" {
        shutdown_delay = "6s"
        service {
          name     = "of-group"
          provider = "nomad"
        }
        task "web" {
          driver         = "raw_exec"
          shutdown_delay = "3s"
          config { command = "/usr/bin/app" }
          restart { render_templates = true }
          template {
            data        = "written before each start"
            destination = "local/file"
          }
          service {
            name     = "of-task"
            provider = "nomad"
          }
        }
      }
    }
tasks:
  # The slow template leaves a gap between two runs.
  web: {stops_in: 10ms, writes_in: 2s}
timeline:
  - {at: 20s, run: web.nomad}
  - {at: 26s, operator: "job allocs -t '{{(index . 0).ID}}' web", keep: ID}
  - {at: 27s, operator: "alloc restart -task web ${ID}"}
  - {at: 29s, operator: &list service list, says: of-group, omits: of-task}
  - {at: 34s, operator: *list, says: [of-group, of-task]}
  - {at: 35s, operator: "service info -t '{{(index . 0).ID}}' of-task", keep: SERVICE}
  - {at: 36s, operator: "service delete of-task ${SERVICE}"}
  - {at: 38s, operator: *list, says: of-group, omits: of-task}
  - {at: 40s, operator: "alloc restart ${ID}"}
  - {at: 41s..48s, operator: *list, omits: [of-group, of-task]}
  - {at: 54s, operator: *list, says: [of-group, of-task]}
  - {at: 55s, stop: web}
until: 67s
expect:
  - {always: tasks running = 1, from: 25s, to: 29900ms}
  - {always: tasks running = 0, from: 30600ms, to: 31800ms}
  - {always: tasks running = 1, from: 34s, to: 48900ms}
  - {always: tasks running = 0, from: 49600ms, to: 50800ms}
  - {always: tasks running = 1, from: 53s, to: 63900ms}
  - {always: tasks running = 0, from: 65s}
require: [an allocation was stopped]
