# A driver's plugin and a device plugin stay away while tasks wait for them, and a third task must be stopped.
name: absent-plugins
about: A start waits five minutes for its plugin and then fails. A stop waits until the plugin is back, and node events tell of both.
cluster:
  servers: 1
  clients: 1
  machine: {drivers: [lxc], devices: {nvidia/gpu/T4: {count: 1}}}
  config: {min_heartbeat_ttl: 2m}
files:
  app.nomad: |
    variable "driver" { default = "lxc" }
    job "app" {
      group "app" {
        restart {
          attempts = 1
          delay    = "1s"
        }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        task "first" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          lifecycle { hook = "prestart" }
        }
        task "app" {
          driver = var.driver
          config { command = "/usr/bin/app" }
          resources {
            dynamic "device" {
              for_each = var.driver == "lxc" ? [] : ["nvidia/gpu"]
              labels   = [device.value]
              content {}
            }
          }
        }
      }
    }
tasks:
  early/first: {runs: 100ms}
  late-driver/first: {runs: 10s}
  late-device/first: {runs: 10s}
timeline:
  - {at: 22s, run: app.nomad, id: early}
  - {at: 22s, run: app.nomad, id: late-driver}
  - {at: 22s, run: app.nomad, id: late-device, vars: {driver: exec}}
  - {at: 27s..30s, plugin_fault: client-1, plugin: lxc, how: no_start, for: 320s}
  - {at: 27s..30s, plugin_fault: client-1, plugin: nvidia, how: no_start, for: 320s}
  - {at: 35s, stop: early}
  - at: 325s
    operator: &tasks "alloc status -t '{{range .}}{{.JobID}} {{.ClientStatus}} {{with .TaskStates.app}}{{.Restarts}}{{range .Events}}, {{.DisplayMessage}}{{end}}{{end}}{{println}}{{end}}'"
    matches:
      - "late-driver pending 0.*Waiting for the driver's plugin"
      - "late-device pending 0.*Waiting to reserve devices"
      - early running
  - at: 325s
    operator: &node "node status -self -t 'healthy: {{.Drivers.lxc.Healthy}}{{range .Events}}, {{.Message}}{{end}}'"
    on: client-1
    says: "healthy: false"
    matches: Plugin \S*lxc failed
  - {at: 340s, operator: *tasks, matches: ["late-driver pending 1.*is not healthy", "late-device failed 0.*gave up after 5m"]}
  # A reload retries the plugins at once.
  - {at: 351s, reload: client-1}
  - {at: 359s, operator: *tasks, says: [late-driver running 1, early complete]}
  - {at: 359s, operator: *node, on: client-1, says: "healthy: true", matches: Plugin \S*lxc is running}
until: 360s
converges: false
expect:
  - {always: tasks running = 1, from: 36s, to: 346s}
  - {always: tasks running = 1, from: 358s}
require: [a new plugin process recovered a task]
