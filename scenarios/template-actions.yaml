# One variable changes repeatedly under templates of each change_mode, while the agent restarts and the disk fills up.
name: template-actions
about: >
  A change is applied once, after its wait, and is not lost to a restart of the agent or to a full disk. Templates with
  `once` and secret blocks keep their first value.
cluster: {servers: 1, clients: 1}
variables:
  nomad/jobs/modes: {colour: red}
files:
  modes.nomad: |
    locals {
      colour = "is {{ with nomadVar \"nomad/jobs/modes\" }}{{ .colour }}{{ end }}."
    }
    job "modes" {
      group "modes" {
        dynamic "task" {
          for_each = ["restart", "signal", "script", "noop"]
          labels   = [task.value]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            dynamic "template" {
              for_each = task.value == "script" ? ["local/a"] : ["local/a", "secrets/b"]
              content {
                data          = local.colour
                destination   = template.value
                change_mode   = task.value
                change_signal = task.value == "signal" ? "SIGUSR1" : ""
                splay         = "0s"
                wait {
                  min = "3s"
                  max = "8s"
                }
                dynamic "change_script" {
                  for_each = task.value == "script" ? [1] : []
                  content {
                    command             = "/bin/true"
                    run_on_first_render = true
                  }
                }
              }
            }
          }
        }
      }
      group "listed" {
        task "listed" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          service {
            name     = "listed"
            provider = "nomad"
            tags     = ["${COLOUR}"]
          }
          template {
            data        = "COLOUR={{ (nomadVar \"nomad/jobs/modes\").colour }}"
            destination = "secrets/env"
            env         = true
            splay       = "0s"
            wait {
              min = "3s"
              max = "8s"
            }
          }
        }
      }
      group "kept" {
        dynamic "task" {
          for_each = { once = false, again = true }
          labels   = [task.key]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            restart { render_templates = task.value }
            template {
              data        = local.colour
              destination = "local/a"
              once        = true
            }
          }
        }
        task "edited" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          template {
            data        = "as rendered"
            destination = "local/a"
          }
        }
        task "secret" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          secret "job" {
            provider = "nomad"
            path     = "nomad/jobs/modes"
          }
          env { COLOUR = "${secret.job.colour}" }
          restart { render_templates = true }
          template {
            data        = "is {{ env \"COLOUR\" }}."
            destination = "local/a"
          }
        }
      }
    }
tasks:
  modes/edited: {writes: {edited/local/a: as edited}}
timeline:
  - {at: 22s, run: modes.nomad}
  - at: 27s
    operator: &tasks >-
      job allocs -t '{{range .}}{{range $name, $task := .TaskStates}}{{$name}} {{.Restarts}}
      {{- range .Events}}{{if eq .Type "Signaling" "Task hook message"}}+{{end}}{{end}}, {{end}}{{end}}' modes
    says: noop 0, restart 0, script 0+, signal 0,
  # The files change after wait.min, and both files of a task share one action.
  - {at: 32s, operator: var put -force nomad/jobs/modes colour=green}
  - {at: 34s, operator: &file alloc fs -job -group modes modes noop/local/a, says: is red.}
  - {at: 37s, operator: *file, says: is green.}
  - {at: 38s, operator: *tasks, says: "noop 0, restart 1, script 0++, signal 0+,"}
  # An input that keeps changing is rendered after wait.max.
  - {every: 2s, from: 40s, to: 51s, operator: var put -force nomad/jobs/modes colour=blue}
  - {at: 47s, operator: *file, says: is green.}
  - {at: 51500ms, operator: *file, says: is blue.}
  - {at: 57s..60s, restart: client-1}
  - {at: 67s, operator: *tasks, says: "noop 0, restart 2, script 0+++, signal 0++,"}
  - {at: 67s, operator: &tags service info listed, says: "[blue]"}
  # The value changes while the agent is down.
  - {at: 68s, crash: client-1, for: 2s}
  - {at: 69s, operator: var put -force nomad/jobs/modes colour=black}
  - {at: 80s, operator: *tasks, says: "noop 0, restart 3, script 0++++, signal 0+++,"}
  - {at: 81s, operator: job restart -yes -group kept -task once -task again -task secret modes}
  - {at: 85s, operator: &once alloc fs -job -group kept modes once/local/a, says: is red.}
  - {at: 85s, operator: alloc fs -job -group kept modes again/local/a, says: is black.}
  - {at: 85s, operator: alloc fs -job -group kept modes secret/local/a, says: is red.}
  - {at: 85s, operator: alloc fs -job -group kept modes edited/local/a, says: as edited}
  # Tasks keep their files while the disk is full, and are told afterwards.
  - {at: 87s, disk_full: client-1, for: 12s}
  - {at: 88s, operator: var put -force nomad/jobs/modes colour=white}
  - {at: 98s, operator: *file, says: is black.}
  - {at: 98s, operator: &warnings "node status -self -t '{{.Attributes}} {{index . \"Impairment\"}}'", on: client-1, says: [outdated, cannot write]}
  - {at: 117s, operator: *file, says: is white.}
  - {at: 117s, operator: *tags, says: "[white]"}
  - {at: 117s, operator: *warnings, on: client-1, omits: [outdated, cannot write]}
  - {at: 117s, operator: *tasks, says: ["noop 0, restart 4, script 0+++++, signal 0++++,", "again 1, edited 0, once 1,", "listed 4,"]}
  # A deleted variable keeps its value, and the templates follow it again when it is back.
  - {at: 118s, operator: var purge nomad/jobs/modes}
  - {at: 128s, operator: *file, says: is white.}
  - {at: 129s, operator: var put nomad/jobs/modes colour=grey}
  - {at: 136s, operator: *tasks, says: "restart 5,"}
  # A reboot empties the secrets directories.
  - {at: 137s, reboot: client-1, for: 1s}
  - {at: 162s, operator: alloc fs -job -group modes modes noop/secrets, matches: "(?m) b$"}
  - {at: 162s, operator: *once, says: is red.}
until: 163s
expect:
  - {count_of: allocation placed, is: 3}
  - {never: allocation failed}
require: [a template's change was acted on, a task survived a signal, a restarted client looked for its tasks]
