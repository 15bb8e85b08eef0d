# Templates, scripts, secrets and artifacts go wrong before and after their tasks start, and each task tells why.
name: failed-setup
about: A missing input keeps a task waiting, also across a restart of the agent. An error that cannot pass fails it without a restart.
cluster:
  servers: 1
  clients: 1
  vault: true
  consul: true
  machine: {files: {/var/lib/nomad/common_plugins/secrets/sim: 1.0.0}}
  config: {client: {template: {vault_retry: {attempts: 2, backoff: 1s}}}}
variables:
  nomad/jobs/wrong: {json: "{}"}
files:
  wrong.nomad: |
    locals {
      json = "(nomadVar \"nomad/jobs/wrong\").json"
    }
    job "wrong" {
      type = "batch"
      reschedule { attempts = 0 }
      dynamic "group" {
        for_each = {
          broken   = "{{ parseJSON ${local.json}.Value }}"
          strict   = "{{ ${local.json} }}"
          lenient  = "{{ ${local.json} }}"
          late     = "{{ (nomadVar \"nomad/jobs/wrong/late\").colour }} {{ key \"late\" }}"
          escaping = "{{ file \"../../../etc/passwd\" }}"
          denied   = "{{ define \"a\" }}{{ end }}{{ executeTemplate \"a\" }}"
          unlisted = "{{ secret \"kv/shop\" }}"
          retried  = "{{ secret \"kv/missing\" }}"
        }
        labels = [group.key]
        content {
          task "task" {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            dynamic "vault" {
              for_each = group.key == "retried" ? [1] : []
              content {}
            }
            template {
              data        = group.value
              destination = "local/a"
              splay       = "0s"
              change_mode = "script"
              change_script {
                command       = "/bin/false"
                fail_on_error = group.key == "strict"
              }
            }
          }
        }
      }
      dynamic "group" {
        for_each = { provider = "missing", unknown = "shop" }
        labels   = [group.key]
        content {
          task "task" {
            driver = "raw_exec"
            config { command = "${secret.db.no_such_key}" }
            secret "db" {
              provider = "sim"
              path     = group.value
            }
          }
        }
      }
      group "download" {
        restart {
          attempts = 1
          delay    = "1s"
        }
        task "task" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          artifact { source = "https://user:hunter22@files.test/app.tar.gz" }
        }
      }
    }
tasks:
  wrong: {runs: 1h}
timeline:
  - {at: 22s, trouble: artifacts, fails: 100%, for: 20s}
  - {at: 22s, run: wrong.nomad}
  - at: 37s
    operator: &states job allocs -t '{{range .}}{{.TaskGroup}} {{.ClientStatus}} {{.TaskStates.task.Restarts}}, {{end}}' wrong
    says:
      [broken running 0, strict running 0, lenient running 0, late pending 0, escaping failed 0, denied failed 0, unlisted failed 0,
       retried failed 0, provider failed 0, unknown failed 0, download failed 1]
  - at: 37s
    operator: &events job allocs -t '{{range .}}{{range .TaskStates.task.Events}}{{.DisplayMessage}} {{end}}{{end}}' wrong
    says: [nomad/jobs/wrong/late, outside of sandbox, needs a vault block, no secret exists, no such secret, no_such_key, tried 4 times]
    omits: hunter22
  - {at: 38s..42s, restart: client-1}
  - {at: 44s, reload: client-1}
  - {at: 46s, operator: node status -self -verbose, on: client-1, says: [plugins.secrets.sim.version, "\nvault.version", consul.version]}
  - {at: 47s, operator: "var put -force nomad/jobs/wrong json={"}
  - {at: 47s, operator: var put nomad/jobs/wrong/late colour=red}
  - {at: 57s, operator: *states, says: [broken failed 0, strict failed 0, lenient running 0, late pending 0]}
  - {at: 57s, operator: *events, says: [Template failed, Template script failed, "exited with code: 1"]}
  - {at: 58s, consul_key: late, value: at last}
  - {at: 63s, operator: *states, says: late running 0}
  - {at: 63s, operator: alloc fs -job -group late wrong task/local/a, says: red at last}
  - {at: 64s, stop: wrong}
until: 67s
converges: false
expect:
  - {count_of: allocation placed, is: 11}
  - {at_the_end: tasks running = 0}
require: [a template was written, an artifact could not be fetched]
