# Tasks fail, recover, wait and overrun, and each problem must appear and end at its time.
name: problem-times
about: >
  The kinds and times are those of docs/operating/problems.md. The wall clock is stepped forward to reach the long ones.
cluster: {servers: 1, clients: 1, shape: single}
tasks:
  quits: {runs: 100ms}
  "nightly*": {runs: 100ms, exit_code: 3}
files:
  waits.nomad: |
    job "waits" {
      update { max_parallel = 0 }
      group "app" {
        task "setup" {
          driver = "raw_exec"
          lifecycle { hook = "prestart" }
          config { command = "/bin/setup" }
        }
        task "app" {
          driver = "raw_exec"
          config { command = "/bin/app" }
        }
      }
    }
  needs.nomad: |
    job "needs" {
      update { max_parallel = 0 }
      task "app" {
        driver = "raw_exec"
        config { command = "/bin/app" }
        template {
          data        = "{{ with nomadVar \"shared/db\" }}{{ .word }}{{ end }}"
          destination = "local/word"
        }
      }
    }
  loops.nomad: |
    job "loops" {
      update { max_parallel = 0 }
      task "app" {
        driver = "exec"
        config { command = "/bin/app" }
        restart { delay = "100ms" }
      }
    }
  limited.nomad: |
    job "limited" {
      type = "batch"
      group "app" {
        max_run_duration = "2s"
        task "app" {
          driver = "raw_exec"
          config { command = "/bin/app" }
        }
      }
    }
timeline:
  - {at: 12s, run: loops.nomad}
  - {at: 14s, out_of_memory: client-1}
  - {at: 15s, operator: 'operator api /v1/jobs/health?job=loops', says: ['"Health":"healthy"', '"Kind":"restarts"', ran out of memory]}
  - {at: 16s, out_of_memory: client-1}
  - {at: 17s, run: waits.nomad}
  - {at: 17s, run: needs.nomad, id: needs-1}
  - {at: 17s, run: needs.nomad, id: needs-2}
  - {at: 17s, run: limited.nomad}
  - {at: 17s, run: jobs/adjustable.nomad, vars: {id: quits, update: '[{max_parallel=0}]'}}
  - {at: 17s, run: jobs/adjustable.nomad, vars: {id: many, count: 16}}
  - {at: 17s, run: jobs/adjustable.nomad, vars: {id: orphan, type: batch, dependency: '[{name="absent",timeout="2h"}]'}}
  - {at: 17s, run: jobs/adjustable.nomad, vars: {id: nightly, type: batch, periodic: '[{crons=["@yearly"]}]'}}
  - {at: 17s, run: jobs/adjustable.nomad, vars: {id: slow, type: batch, periodic: '[{crons=["1 * * * *"],prohibit_overlap=true}]'}}
  - {at: 17s, run: jobs/adjustable.nomad, vars: {id: line, type: batch, parameterized: '[{max_concurrent=1}]'}}
  - {at: 18s, operator: operator api -X PUT /v1/job/nightly/periodic/force}
  - {at: 18s, operator: operator api -X PUT /v1/job/slow/periodic/force}
  - {at: 18s, operator: job dispatch -detach line}
  - {at: 18.2s, operator: job dispatch -detach line}
  - {at: 24s, operator: 'operator api /v1/jobs/health?job=many', says: ['"Health":"healthy"', '"Running":16']}
  - {at: 24s, operator: 'operator api /v1/jobs/health?job=quits', says: ['"ExitCode":0', any exit is a failure]}
  - {at: 24s, operator: 'operator api /v1/jobs/health?job=limited', says: '"Kind":"run-timed-out"'}
  - {at: 24s, operator: 'operator api /v1/jobs/health?job=nightly', says: ['"Health":"degraded"', '"ExitCode":3']}
  - {at: 24s, operator: operator api /v1/overview, says: ['"JobCount":2', 'Tasks cannot start: a template needs the variable \"shared/db\"']}
  - {at: 24.2s, operator: var put -out none shared/db word=a}
  - {at: 24.2s, operator: job stop -detach quits}
  - {at: 24.2s, operator: job stop -detach many}
  - {at: 44s, operator: 'operator api /v1/jobs/health?job=loops', says: ['"Kind":"crash-loop"', '"Reason":"out-of-memory"']}
  - {at: 48s, operator: 'operator api /v1/jobs/health?job=loops', says: ['"Label":"unstable"', '"Kind":"restarts"']}
  - {at: 58s, operator: 'operator api /v1/overview', omits: [template-blocked, prestart-waiting, dependency-missing, run-overdue, stalled]}
  - {at: 64s, operator: 'operator api /v1/jobs/health?job=orphan', says: ['"Kind":"dependency-missing"', '"Label":"waiting"']}
  - {at: 64s, operator: 'operator api /v1/jobs/health?job=slow', says: '"Kind":"run-overdue"'}
  - {at: 80s, operator: 'operator api /v1/jobs/health?job=waits', says: '"Kind":"prestart-waiting"', omits: stalled}
  - {at: 81s, clock: server-1, step: 8m}
  - {at: 82s, operator: operator api /v1/overview, says: '"Kind":"restarts"', omits: line-stalled}
  - {at: 83s, clock: server-1, step: 1m}
  - {at: 84s, operator: 'operator api /v1/jobs/health?job=loops', says: '"Label":"healthy"', omits: restarts}
  - {at: 85s, clock: server-1, step: 50m}
  - {at: 86s, operator: 'operator api /v1/jobs/health?job=line', says: '"Kind":"line-stalled"'}
  - {at: 86s, operator: 'operator api /v1/jobs/health?job=orphan', says: '"Health":"failing"'}
  - {at: 86.2s, operator: job stop -detach waits}
  - {at: 86.2s, operator: job stop -detach orphan}
  - {at: 86.2s, operator: job stop -detach slow}
  - {at: 86.2s, operator: job stop -detach nightly/periodic-1767225618}
until: 87s
require: [an allocation failed]
