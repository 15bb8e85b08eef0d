# Devices fail and vanish, and their plugin stays away, while the agent restarts. The node must report each state.
name: device-health
about: A task keeps running with its device, and gets the same one after a restart and a reboot.
cluster:
  servers: 1
  clients: 1
  machine: {devices: {nvidia/gpu/T4: {ids: [t4]}, acme/fpga/F1: {ids: [f1]}}}
files:
  user.nomad: |
    job "user" {
      group "user" {
        restart { delay = "1s" }
        task "user" {
          driver = "docker"
          config { image = "shop/user:1" }
          resources {
            device "nvidia/gpu" {}
          }
        }
      }
    }
images: {"*": {present: true}}
timeline:
  - {at: 22s, run: user.nomad}
  - at: 29s
    operator: &devices "node status -self -t '{{range .NodeResources.Devices}}{{range .Instances}}{{.ID}} {{.Healthy}}, {{end}}{{end}}'"
    on: client-1
    says: [t4 true, f1 true]
  - {at: 29s, operator: &stats "operator api /v1/client/stats", on: client-1, says: ['"t4"', '"f1"']}
  - {at: 26s..28s, reload: client-1}
  - {at: 30s, device_fault: client-1, device: nvidia/gpu, for: 20s}
  - {at: 37s, operator: *devices, on: client-1, says: [t4 false, f1 true]}
  - {at: 38s..40s, restart: client-1}
  - {at: 48s, operator: *devices, on: client-1, says: [t4 false, f1 true]}
  - {at: 51s, device_fault: client-1, device: acme/fpga, vanishes: true, for: 15s}
  - {at: 64s, operator: *devices, on: client-1, says: t4 true, omits: f1}
  - {at: 67s, plugin_fault: client-1, plugin: nvidia, how: no_start, for: 30s}
  - {at: 76s, operator: *devices, on: client-1, says: [t4 false, f1 true]}
  # A restarted agent remembers the devices of a plugin that is away, and a restarted task does not need the plugin.
  - {at: 77s..79s, restart: client-1}
  - {at: 89s, operator: job restart -yes user}
  - {at: 94s, operator: *devices, on: client-1, says: [t4 false, f1 true]}
  - {at: 134s, operator: *devices, on: client-1, says: [t4 true, f1 true]}
  - {at: 134s, operator: *stats, on: client-1, says: ['"t4"', '"f1"']}
  - {at: 135s, reboot: client-1, for: 1s}
until: 149s
expect:
  - {always: tasks running = 1, from: 28s, to: 88s}
  - {always: tasks running = 1, from: 92s, to: 134s}
  - {always: tasks running = 1, from: 148s}
  - {count_of: allocation placed, is: 1}
require: [a container started]
