# Two jobs share a CSI volume on one node, a host volume is created and deleted, and the plugin fails, while the agent restarts.
name: shared-mounts
about: >
  A volume stays mounted while any allocation on the node uses it, and its plugin stops last. The client remembers its host
  volumes, and forgets deleted ones.
cluster: {servers: 1, clients: 1}
files:
  shared.hcl: |
    type      = "csi"
    id        = "shared"
    name      = "shared"
    plugin_id = "storage"
    capability {
      access_mode     = "multi-node-multi-writer"
      attachment_mode = "file-system"
    }
  user.nomad: |
    job "user" {
      group "user" {
        volume "shared" {
          type            = "csi"
          source          = "shared"
          access_mode     = "multi-node-multi-writer"
          attachment_mode = "file-system"
          mount_options { fs_type = "ext4" }
        }
        task "user" {
          driver = "exec"
          config { command = "/usr/bin/app" }
          volume_mount {
            volume      = "shared"
            destination = "/data"
          }
        }
      }
    }
  late.nomad: |
    job "late" {
      group "plugin" {
        task "plugin" {
          driver = "raw_exec"
          config { command = "/usr/bin/plugin" }
          csi_plugin {
            id             = "late"
            type           = "node"
            health_timeout = "5s"
          }
        }
      }
    }
tasks:
  user-*: {stops_in: 1s..2s}
timeline:
  - {at: 22s, run: jobs/storage.nomad}
  - {at: 32s, operator: volume create shared.hcl}
  - {at: 32s, operator: volume create volumes/host.hcl}
  - {at: 34s, run: user.nomad, id: user-1}
  - {at: 34s, run: user.nomad, id: user-2}
  - {at: 36s, operator: "volume status -type host -t '{{(index . 0).ID}}'", keep: HOST}
  - {at: 39s, stop: user-1}
  - {at: 39s..43s, run: user.nomad, id: user-3}
  - {at: 46s..49s, restart: client-1}
  - {at: 51s, reload: client-1}
  - {at: 54s, operator: &node "node status -self -t 'host {{len .HostVolumes}}, plugin {{.CSINodePlugins.storage.Healthy}}'", on: client-1, says: "host 1, plugin true"}
  - {at: 55s, operator: "volume delete -type host ${HOST}"}
  # The allocation ends while the agent is down.
  - {at: 56s, crash: client-1, for: 2s}
  - {at: 57s, stop: user-2}
  - {at: 66s, operator: *node, on: client-1, says: "host 0, plugin true"}
  - {at: 66s, operator: &claims "volume status -type csi -t 'writers {{len .WriteAllocs}}' shared", says: writers 1}
  - {at: 67s, reboot: client-1, for: 1s}
  # While all plugins fail, the next user waits, and a new plugin is restarted after its health_timeout.
  - {at: 94s, trouble: csi, fails: 100%, for: 12s}
  - {at: 94s, run: user.nomad, id: user-4}
  - {at: 94s, run: late.nomad}
  - {at: 104s, operator: job allocs -json late, says: did not become healthy}
  - {at: 144s, operator: plugin status -json late, says: '"NodesHealthy": 1'}
  - {at: 144s, operator: *claims, says: writers 2}
  - {at: 145s, drain: client-1, deadline: 1s}
until: 160s
converges: false
expect:
  - {always: job user-2 running = 1, from: 38s, to: 56s}
  - {always: job user-3 running = 1, from: 54s, to: 66s}
  - {always: job user-3 running = 1, from: 93s, to: 144s}
  - {always: tasks running = 0, from: 156s, to: 159s}
  - {always: job user-4 running = 1, from: 142s, to: 144s}
  - {never: allocation failed}
require: [a restarted client looked for its tasks]
