# Two allocations share a CSI volume on one node, and stop in turn while the controller is away. Host volumes follow their node.
name: volume-claims
about: >
  A volume is detached from a node only with its last claim there, and stays claimed until the controller has answered, also
  across a restart of the server. A volume in use cannot be removed, and registering it again keeps its claims.
cluster:
  servers: 1
  clients: [{count: 1, class: control}, {count: 1, class: work}]
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 1s}
files:
  plugin.nomad: |
    variable "part" {}
    variable "class" {}
    job "plugin" {
      type = "system"
      constraint {
        attribute = "${node.class}"
        value     = var.class
      }
      task "plugin" {
        driver = "raw_exec"
        csi_plugin {
          id   = "storage"
          type = var.part
        }
        config { command = "/bin/plugin" }
      }
    }
  user.nomad: |
    variable "type" { default = "csi" }
    variable "mode" { default = "multi-node-multi-writer" }
    job "user" {
      group "user" {
        volume "data" {
          type            = var.type
          source          = "shared"
          access_mode     = var.mode
          attachment_mode = "file-system"
        }
        task "user" {
          driver = "exec"
          volume_mount {
            volume      = "data"
            destination = "/data"
          }
          config { command = "/bin/user" }
        }
      }
    }
  csi.hcl: |
    type        = "csi"
    id          = "shared"
    name        = "shared"
    external_id = "disk-1"
    plugin_id   = "storage"
    capability {
      access_mode     = "multi-node-multi-writer"
      attachment_mode = "file-system"
    }
  host.hcl: |
    type      = "host"
    name      = "shared"
    plugin_id = "mkdir"
    constraint {
      attribute = "${node.class}"
      value     = "work"
    }
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
    capability {
      access_mode     = "single-node-single-writer"
      attachment_mode = "file-system"
    }
timeline:
  - {at: 22s, run: plugin.nomad, id: controller, vars: {part: controller, class: control}}
  - {at: 22s, run: plugin.nomad, id: mounter, vars: {part: node, class: work}}
  - {at: 37s, operator: volume register csi.hcl}
  - {at: 37s, operator: volume create host.hcl}
  - &plugin
    at: 37s
    operator: operator api /v1/plugin/csi/storage
    says: ['"ControllersHealthy":1', '"ControllersExpected":1', '"NodesHealthy":1', '"NodesExpected":1']
  - {at: 38s, run: user.nomad, id: first}
  - {at: 38s, run: user.nomad, id: second}
  - {at: 42s, run: user.nomad, id: alone, vars: {type: host, mode: single-node-single-writer}}
  - {at: 44s, run: user.nomad, id: beside, vars: {type: host, mode: single-node-writer}}
  - {at: 45s, operator: "volume status -type host -t '{{range .}}{{.ID}}{{end}}'", keep: host}
  - {at: 46s, operator: "volume delete -type host ${host}", exit: 1, says: in use}
  - {at: 46s, operator: "operator api -X DELETE /v1/volume/csi/shared?force=true", says: in use}
  - {at: 46s, operator: volume register csi.hcl}
  - &claims {at: 47s, operator: "operator api /v1/volumes?type=csi", says: '"CurrentWriters":2'}
  - {at: 48s, trouble: csi, on: client-1, fails: 100%, for: 18s}
  - {at: 49s, stop: first}
  - {<<: *claims, at: 54s, says: '"CurrentWriters":1'}
  - {at: 55s, stop: second}
  - {at: 55s, stop: alone}
  - {at: 58s..60s, restart: server-1}
  - {at: 65s, operator: volume deregister shared, exit: 1, says: in use}
  - {at: 72s, run: user.nomad, id: alone, vars: {type: host, mode: single-node-single-writer}}
  - {at: 82s, stop: alone}
  - {at: 83s, stop: beside}
  - {at: 87s, power_loss: client-2, for: 14s}
  - {at: 100s, operator: volume status -type host, says: unavailable}
  - {<<: *plugin, at: 100s, says: ['"ControllersHealthy":1', '"NodesHealthy":0']}
  - {at: 117s, operator: volume status -type host, says: ready}
  - {at: 118s, operator: "volume delete -type host ${host}"}
  - {at: 118s, operator: volume deregister shared}
  - {at: 120s, operator: volume status, omits: shared}
until: 122s
expect:
  - {always: job first running = 1 and job second running = 1, from: 45s, to: 48s}
  - {always: job alone running = 1 and job beside live = 0, from: 46s, to: 54s}
  - {always: job beside running = 1 and job alone running = 0, from: 70s, to: 81s}
require: [a task started with a host volume]
