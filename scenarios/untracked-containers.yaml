# A client's data directory is deleted under containers and group networks. The new node removes them, and keeps its own.
name: untracked-containers
about: A container outlives the agent's state, so only the scan for dangling containers ends it, once its creation_grace is over.
cluster:
  servers: 1
  clients: 1
  machine: {networks: true}
  config: {plugin: {docker: {config: {gc: {dangling_containers: {period: 20s, creation_grace: 1m}}}}}}
files:
  app.nomad: |
    job "app" {
      dynamic "group" {
        for_each = { plain = "host", bridged = "bridge" }
        labels   = [group.key]
        content {
          network { mode = group.value }
          task "app" {
            driver = "docker"
            config { image = "shop/app:1" }
          }
        }
      }
      group "process" {
        network { mode = "bridge" }
        task "app" {
          driver = "exec"
          config { command = "/usr/bin/app" }
        }
      }
    }
timeline:
  - {at: 22s, run: app.nomad}
  - {at: 30s..35s, remove_data: client-1}
until: 170s
expect:
  - {always: tasks running >= 2, from: 28s}
  - {always: tasks running = 3 and job app running = 3, from: 105s}
  - {count_of: allocation placed, is: 6}
  - {logs: removed untracked container}
  - {never: allocation failed}
require: [a container started, a task started in a network of its own]
