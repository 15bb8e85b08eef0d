# A CSI plugin fails during an unmount and a probe, and two jobs ask for volumes that they cannot have.
name: volume-failures
about: >
  An unmount is repeated until it works, and only then may the next writer start.
  A driver without mounts fails its task.
cluster: {servers: 1, clients: 1, config: {client: {host_volume: {fixed: {path: /srv/fixed}}}}}
files:
  single.hcl: |
    type      = "csi"
    id        = "single"
    name      = "single"
    plugin_id = "storage"
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
  own.hcl: |
    type      = "host"
    name      = "own"
    plugin_id = "mkdir"
    parameters { mode = "rwx" }
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
  user.nomad: |
    variable "type" { default = "csi" }
    variable "source" { default = "single" }
    variable "driver" { default = "exec" }
    job "user" {
      group "user" {
        restart { attempts = 0 }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        volume "data" {
          type            = var.type
          source          = var.source
          access_mode     = "single-node-writer"
          attachment_mode = "file-system"
        }
        task "first" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          lifecycle { hook = "prestart" }
        }
        task "user" {
          driver = var.driver
          config { command = "/usr/bin/app" }
          volume_mount {
            volume      = "data"
            destination = "/data"
          }
        }
      }
    }
tasks:
  "*": {runs: 100ms}
  storage: {}
  holder/user: {}
  next/user: {}
timeline:
  - {at: 22s, run: jobs/storage.nomad}
  - {at: 22s, run: user.nomad, id: bare, vars: {type: host, source: fixed, driver: raw_exec}}
  - {at: 26s, operator: volume create single.hcl}
  - {at: 26s, operator: volume create own.hcl, exit: 1, says: mode}
  - {at: 27s, run: user.nomad, id: holder}
  - {at: 30s, trouble: csi, fails: 100%, for: 12s}
  - {at: 31s, stop: holder}
  - {at: 32s, run: user.nomad, id: next}
  - {at: 41s, operator: &claims "volume status -type csi -t 'writers {{len .WriteAllocs}}' single", says: writers 1}
  # The plugin is probed every 30 s.
  - {at: 75s, trouble: csi, fails: 100%, for: 12s}
  - {at: 86s, operator: &plugin plugin status -json storage, says: '"NodesHealthy": 0'}
  - {at: 95s, operator: *plugin, says: '"NodesHealthy": 1'}
  - {at: 95s, operator: job allocs -json bare, says: does not support host volumes}
until: 96s
converges: false
expect:
  - {always: job next running = 0, from: 33s, to: 42s}
  - {always: job next running = 1, from: 70s}
  - {logs: could not unmount CSI volume}
require: [an allocation was stopped]
