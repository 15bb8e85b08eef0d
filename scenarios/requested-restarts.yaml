# An operator restarts one task, the running tasks and all tasks of a group, while the agent restarts and the machine reboots.
name: requested-restarts
about: >
  Each request restarts exactly the tasks that it names, once, and uses no restart attempt. A finished hook runs again only
  with -all-tasks, and the poststop task only at the end.
cluster: {servers: 1, clients: 1}
files:
  crew.nomad: |
    job "crew" {
      group "crew" {
        restart {
          attempts = 0
          delay    = "1s"
        }
        dynamic "task" {
          for_each = { prepare = "prestart", proxy = "prestart", announce = "poststart", tidy = "poststop" }
          labels   = [task.key]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            lifecycle {
              hook    = task.value
              sidecar = task.key == "proxy"
            }
          }
        }
        task "main" {
          driver = "exec"
          config { command = "/usr/bin/app" }
        }
        task "helper" {
          driver = "docker"
          config { image = "shop/helper:1" }
        }
      }
    }
  slow.nomad: |
    job "slow" {
      group "slow" {
        shutdown_delay = "1m"
        task "slow" {
          driver         = "raw_exec"
          shutdown_delay = "1m"
          kill_timeout   = "4s"
          config { command = "/usr/bin/app" }
        }
      }
    }
images: {"*": {present: true}}
tasks:
  crew/prepare: {runs: 500ms..1s}
  crew/announce: {runs: 100ms..1s}
  crew/tidy: {runs: 100ms..1s}
  crew/main: {stops_in: 2s, memory_mb: 41}
  crew/helper: {memory_mb: 42}
  slow: {ignores_signals: true}
timeline:
  - {at: 22s, run: crew.nomad}
  - {at: 22s, run: slow.nomad}
  - {at: 37s, operator: job restart -yes -task main crew}
  - at: 42s
    operator: &tasks >-
      job allocs -t '{{range .}}{{range $name, $task := .TaskStates}}{{$name}} {{.State}} {{.Restarts}}, {{end}}{{end}}' crew
    says: announce dead 0, helper running 0, main running 1, prepare dead 0, proxy running 0, tidy pending 0,
  - {at: 43s, operator: job restart -yes crew}
  - {at: 48s, operator: *tasks, says: "announce dead 0, helper running 1, main running 2, prepare dead 0, proxy running 1, tidy pending 0,"}
  # A task that is already stopping for a restart joins the restart of its group.
  - {at: 48500ms, operator: job restart -yes -task main crew}
  - {at: 49s, operator: job restart -yes -all-tasks crew}
  - {at: 56s, operator: *tasks, says: "announce dead 1, helper running 2, main running 3, prepare dead 1, proxy running 2, tidy pending 0,"}
  # The agent restarts while the main task is stopping.
  - {at: 57s, operator: job restart -yes -all-tasks crew}
  - {at: 57500ms..58500ms, restart: client-1}
  - {at: 67s, operator: *tasks, says: "announce dead 2, helper running 3, main running 4, prepare dead 2, proxy running 3, tidy pending 0,"}
  - {at: 68s, operator: job restart -yes -task main crew}
  - {at: 68500ms..69500ms, restart: client-1}
  - {at: 77s, operator: *tasks, says: "announce dead 2, helper running 3, main running 5, prepare dead 2, proxy running 3, tidy pending 0,"}
  - {at: 77s, operator: "job allocs -t '{{(index . 0).ID}}' crew", keep: ID}
  - {at: 78s, operator: "alloc signal -s SIGUSR1 -task helper ${ID}"}
  - {at: 79s, operator: "alloc signal -s SIGHUP ${ID}"}
  - at: 81s
    operator: >-
      alloc status -t '{{range $name, $task := .TaskStates}}{{$name}}{{range .Events}}{{with .Details.task_signal}} {{.}}{{end}}{{end}}, {{end}}' ${ID}
    says: announce, helper SIGUSR1 SIGHUP, main SIGHUP, prepare, proxy SIGHUP, tidy,
  - {at: 81s, operator: "alloc status -stats ${ID}", says: [41 MiB/, 42 MiB/]}
  # The delays are skipped, but not the kill_timeout.
  - {at: 78s, operator: job stop -detach -no-shutdown-delay slow}
  - {at: 87s, reboot: client-1, for: 1s}
  - {at: 122s, operator: *tasks, says: [announce dead 2, helper running, main running, prepare dead 2, proxy running, tidy pending 0]}
  - {at: 123s, stop: crew}
  - {at: 124s, restart: client-1}
  - {at: 134s, operator: *tasks, says: [announce dead 2, helper dead, main dead, proxy dead, tidy dead 0]}
until: 135s
expect:
  - {always: tasks running = 4, from: 77s, to: 81500ms}
  - {always: tasks running = 3, from: 83s, to: 86s}
  - {count_of: allocation placed, is: 2}
  - {never: allocation failed}
require: [a poststop task started after all others, a restarted client looked for its tasks]
