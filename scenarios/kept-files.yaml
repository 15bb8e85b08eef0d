# Artifacts, a payload and a sticky disk outlast restarts, a reboot and an update. Only files in memory are fetched again.
name: kept-files
about: A task's changes to a downloaded file are not overwritten, and a replacement that lacks its data says so.
cluster:
  servers: 1
  clients: [{count: 1}, {count: 1, datacenter: dc2}]
  config: {min_heartbeat_ttl: 2s, heartbeat_grace: 5s}
files:
  payload.txt: the payload
  fetcher.nomad: |
    job "fetcher" {
      type        = "batch"
      datacenters = ["dc1"]
      parameterized { payload = "required" }
      group "fetcher" {
        restart { delay = "1s" }
        dynamic "task" {
          for_each = ["local", "secrets"]
          labels   = [task.value]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            dispatch_payload { file = "input" }
            dynamic "artifact" {
              for_each = ["https://files.test/a", "git::https://files.test/b?ref=v1", "https://files.test/c", "https://files.test/${NOMAD_TASK_NAME}"]
              content {
                source      = artifact.value
                destination = task.value
              }
            }
          }
        }
      }
    }
  store.nomad: |
    variable "datacenter" { default = "dc2" }
    job "store" {
      datacenters = [var.datacenter]
      update { max_parallel = 0 }
      dynamic "group" {
        for_each = { sticky = false, migrating = true }
        labels   = [group.key]
        content {
          ephemeral_disk {
            sticky  = true
            migrate = group.value
          }
          task "app" {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
          }
        }
      }
    }
tasks:
  fetcher: {runs: 1h}
  store@0: {writes: {alloc/data/rows: "1,2,3", app/local/index: warm, app/tmp/scratch: gone}}
  store@1: {stops_in: 2s..4s}
timeline:
  - {at: 22s, run: fetcher.nomad}
  - {at: 24s, operator: job dispatch -detach fetcher payload.txt}
  - {at: 26s, operator: "alloc status -t '{{range .}}{{if eq .TaskGroup \"fetcher\"}}{{.ID}}{{end}}{{end}}'", keep: ID}
  - {at: 29s, operator: "alloc restart ${ID}"}
  - at: 32s
    operator: &downloads >-
      alloc status -t '{{range $name, $task := .TaskStates}}{{$name}} {{.State}}
      {{- range .Events}}{{if eq .Type "Started"}} started{{else if eq .Type "Downloading Artifacts"}} fetched{{end}}{{end}}, {{end}}' ${ID}
    says: local running fetched started started, secrets running fetched started started,
  - {at: 33s..36s, restart: client-1}
  - {at: 39s, reboot: client-1, for: 500ms}
  - {at: 49s, operator: *downloads, matches: "local running.* started started, secrets running.* fetched started,"}
  - {at: 49s, operator: "alloc fs ${ID} secrets/secrets", matches: ["(?m) a$", "(?m) b$", "(?m) c$", "(?m) secrets$"]}
  - {at: 49s, operator: "alloc fs ${ID} local/local/input", says: the payload}
  # The data moves within a node, then to another node, and cannot be fetched from a node that is off.
  - {at: 22s, run: store.nomad}
  - {at: 29s, run: store.nomad, env: {VERSION: "2"}}
  - {at: 36s, operator: &sticky alloc fs -job -group sticky store alloc/data/rows, says: "1,2,3"}
  - {at: 36s, operator: alloc fs -job -group sticky store app/local/index, says: warm}
  - {at: 36s, operator: alloc fs -job -group sticky store app/tmp/scratch, exit: 1}
  - {at: 50s, run: store.nomad, env: {VERSION: "3"}, vars: {datacenter: dc1}}
  - {at: 62s, operator: *sticky, exit: 1}
  - {at: 62s, operator: &migrating alloc fs -job -group migrating store alloc/data/rows, says: "1,2,3"}
  - at: 62s
    operator: &events >-
      job allocs -t '{{range .}}{{$group := .TaskGroup}}{{if eq .DesiredStatus "run"}}{{range .TaskStates.app.Events}}
      {{- $group}} {{.Type}}: {{.DisplayMessage}}, {{end}}{{end}}{{end}}' store
    says: [sticky Data Warning, migrating Migrating Data]
    omits: [migrating Data Warning, Failed to migrate]
  - {at: 64s, power_loss: client-1, for: 40s}
  - {at: 65s, run: store.nomad, env: {VERSION: "4"}}
  - {at: 94s, operator: *events, says: [Failed to migrate data, migrating Started, sticky Started]}
  - {at: 94s, operator: *migrating, exit: 1}
until: 105s
converges: false
expect:
  - {job: store, running: 2}
  - {never: allocation failed}
require: [an artifact was fetched, a node was marked down]
