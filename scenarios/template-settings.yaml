# A client's settings bound the waits, functions and retries of templates, and malformed templates fail their tasks.
name: template-settings
about: >
  A job cannot leave the client's wait_bounds or call a denied function. Environment files are read as go-envparse reads
  them, and a task sees their variables from its next start.
cluster:
  servers: 1
  clients: 1
  consul: true
  config:
    client:
      template:
        function_denylist: [toUpper]
        wait: {min: 6s, max: 20s}
        wait_bounds: {min: 3s, max: 9s}
        consul_retry: {attempts: 2, backoff: 1s}
variables:
  nomad/jobs/waits: {colour: red}
files:
  values.env: |
    # a comment
    export PLAIN = some words  # another comment
    SINGLE='a#b\n'
    DOUBLE="a\"b\u00e4\ud83d\ude00#"
    MIXED=a"b c"'d'
    EMPTY=
    TWICE=first
    TWICE=second
    JOB=from the template
    ALLOWED={{ define "a" }}yes{{ end }}{{ executeTemplate "a" }}
    SEEN={{ env "JOB" }}
  waits.nomad: |
    job "waits" {
      group "waits" {
        task "waits" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          env { JOB = "from the job" }
          dynamic "template" {
            for_each = { short = ["1s"], usual = [], long = ["1m"] }
            content {
              data        = "{{ (nomadVar \"nomad/jobs/waits\").colour }}"
              destination = "local/${template.key}"
              change_mode = "noop"
              dynamic "wait" {
                for_each = template.value
                content {
                  min = wait.value
                  max = "2m"
                }
              }
            }
          }
          template {
            data        = file("values.env")
            destination = "local/env"
            env         = true
          }
          service {
            name     = "values"
            provider = "nomad"
            tags     = ["${PLAIN}|${SINGLE}|${DOUBLE}|${MIXED}|${EMPTY}|${TWICE}|${JOB}|${ALLOWED}|${SEEN}"]
          }
        }
      }
    }
  wrong.nomad: |
    job "wrong" {
      type = "batch"
      reschedule { attempts = 0 }
      dynamic "group" {
        for_each = {
          denied   = "{{ toUpper \"a\" }}"
          strict   = "{{ (parseJSON \"{}\").a }}"
          unset    = "{{ mustEnv \"NOTHING\" }}"
          bounds   = "{{ index (split \",\" \"a,b\") 2 }}"
          unclosed = "{{ if true }}"
          endless  = "{{ sprig_repeat 1000000000000 \"x\" }}"
          filter   = "{{ service \"web|well\" }}"
          query    = "{{ key \"a?cas=1\" }}"
          retried  = "{{ key \"a\" }}"
          quote    = "A=\"b"
          name     = "1A=b"
        }
        labels = [group.key]
        content {
          task "task" {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            template {
              data                 = group.value
              destination          = "local/a"
              env                  = true
              error_on_missing_key = true
            }
          }
        }
      }
    }
timeline:
  - {at: 22s, trouble: consul, fails: 100%, for: 20s}
  - {at: 22s, run: waits.nomad}
  - {at: 22s, run: wrong.nomad}
  - {at: 27s, operator: service info values, says: '[some words|a#b\n|a"bä😀#|ab cd||second|from the template|yes|from the job]'}
  - {at: 30s, operator: var put -force nomad/jobs/waits colour=blue}
  - {at: 32500ms, operator: &short alloc fs -job waits waits/local/short, says: red}
  - {at: 34s, operator: *short, says: blue}
  - {at: 35500ms, operator: &usual alloc fs -job waits waits/local/usual, says: red}
  - {at: 37s, operator: *usual, says: blue}
  - {at: 38500ms, operator: &long alloc fs -job waits waits/local/long, says: red}
  - {at: 40s, operator: *long, says: blue}
  - at: 40s
    operator: "job allocs -t '{{range .}}{{.TaskGroup}}:{{range .TaskStates.task.Events}}{{if .FailsTask}} {{.DisplayMessage}}{{end}}{{end}}{{println}}{{end}}' wrong"
    matches:
      - "denied:.*function is disabled"
      - 'strict:.*map has no entry for key "a"'
      - "unset:.*NOTHING"
      - "bounds:.*index out of range"
      - "unclosed:.*parse.*unexpected EOF"
      - "endless:.*limit"
      - 'filter:.*invalid filter: "well"'
      - 'query:.*invalid query parameter key "cas"'
      - 'retried:.*kv.block\(a\)'
      - 'quote:.*line 1: unmatched "'
      - "name:.*line 1: key must start with"
until: 42s
converges: false
expect:
  - {at_the_end: job wrong failed = 11}
  - {job: waits, running: 1}
require: [a template was written]
