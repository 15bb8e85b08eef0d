# Tasks of an external driver exit, ignore their signal and are forgotten, and their plugin fails in the middle of calls.
name: plugin-tasks
about: >
  An interrupted start is repeated without using an attempt. A task that its plugin cannot recover or stop is destroyed, and a
  refused reservation of a device fails its task.
cluster: {servers: 1, clients: 1, machine: {drivers: [lxc], devices: {nvidia/gpu/T4: {count: 1}}}}
files:
  app.nomad: |
    variable "attempts" { default = 0 }
    variable "devices" { default = 0 }
    job "app" {
      group "app" {
        restart {
          attempts = var.attempts
          delay    = "1s"
        }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        task "app" {
          driver       = "lxc"
          kill_timeout = "3s"
          config { command = "/usr/bin/app" }
          resources {
            dynamic "device" {
              for_each = range(var.devices)
              labels   = ["nvidia/gpu"]
              content {}
            }
          }
        }
      }
    }
tasks:
  exits: {runs: 1s, exit_code: 7}
  unseen: {runs: 6s, exit_code: 9}
  stubborn: {ignores_signals: true}
timeline:
  - {at: 21s, plugin_fault: client-1, plugin: nvidia, how: refuse, during: Reserve, for: 5s}
  - {at: 22s, run: app.nomad, id: device, vars: {devices: "1", attempts: "2"}}
  - {at: 22s, run: app.nomad, id: exits, vars: {attempts: "1"}}
  - {at: 22s, run: app.nomad, id: unseen}
  - {at: 22s, run: app.nomad, id: stubborn}
  - {at: 27s, crash: client-1, for: 3s}
  - {at: 38s, stop: stubborn}
  - {at: 44s, plugin_fault: client-1, plugin: lxc, how: crash, during: StartTask, for: 2s}
  - {at: 45s, run: app.nomad, id: interrupted}
  - at: 55s
    operator: &tasks "alloc status -t '{{range .}}{{.JobID}} {{.ClientStatus}} {{with .TaskStates.app}}{{.Restarts}}{{range .Events}}, {{.DisplayMessage}}{{end}}{{end}}{{println}}{{end}}'"
    matches:
      - device failed 0.*failed to reserve devices
      - "exits failed 1.*Exit Code: 7"
      - "unseen failed 0.*Exit Code: 9"
      - "stubborn complete 0.*Signal: 9"
      - interrupted running 0.*The start was interrupted
  - {at: 56s, plugin_fault: client-1, plugin: lxc, how: refuse, during: StopTask, for: 10s}
  - {at: 57s, stop: interrupted}
  - {at: 67s, run: app.nomad, id: forgotten, vars: {attempts: "1"}}
  - {at: 70s, plugin_fault: client-1, plugin: lxc, how: forget, for: 12s}
  - at: 90s
    operator: *tasks
    matches: [interrupted complete 0.*Failed to stop the task, forgotten running 1.*Failed to recover the task]
  # A reboot uses no attempt.
  - {at: 91s, reboot: client-1, for: 1s}
  - {at: 112s, operator: *tasks, says: forgotten running}
until: 113s
converges: false
expect:
  - {always: tasks running = 1, from: 37s, to: 40500ms}
  - {always: tasks running = 0, from: 42500ms, to: 44s}
  - {always: tasks running = 0, from: 63s, to: 66s}
  - {count_of: allocation placed, is: 6}
require: [a new plugin process recovered a task]
