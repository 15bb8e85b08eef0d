# An operator plans launches in several time zones, and dispatches, retries, holds and cancels batch jobs.
name: batch-commands
about: The simulated time begins on Thursday, 1 January 2026. The expectations follow docs/jobs/batch.md and waiting.md.
cluster: {servers: 1, clients: 1, shape: single}
tasks:
  sums@0: {runs: 100ms, exit_code: 1}
  sums: {runs: 100ms}
  resize*: {runs: 100ms, exit_code: 1}
files:
  payload: hello
  launch.nomad: |
    variables {
      crons = ""
      zone  = "UTC"
    }
    job "launch" {
      type = "batch"
      periodic {
        crons     = split(";", var.crons)
        time_zone = var.zone
      }
      task "app" {
        driver = "raw_exec"
        config { command = "/bin/app" }
      }
    }
timeline:
  - {at: 5s, operator: job plan -var 'crons=0 0 L 2 *' launch.nomad, exit: 1, says: '2026-02-28T00:00'}
  - {at: 5s, operator: job plan -var 'crons=0 0 15W 2 *' launch.nomad, exit: 1, says: '2026-02-16T00:00'}
  - {at: 5s, operator: job plan -var 'crons=0 0 LW 1 *' launch.nomad, exit: 1, says: '2026-01-30T00:00'}
  - {at: 5s, operator: job plan -var 'crons=0 0 * 4 5L' launch.nomad, exit: 1, says: '2026-04-24T00:00'}
  - {at: 5s, operator: "job plan -var 'crons=0 0 * * wed#1' launch.nomad", exit: 1, says: '2026-01-07T00:00'}
  - {at: 5s, operator: job plan -var 'crons=0 0 13 * fri' launch.nomad, exit: 1, says: '2026-01-02T00:00'}
  - {at: 5s, operator: job plan -var 'crons=0 0 * 2 sat-sun' launch.nomad, exit: 1, says: '2026-02-01T00:00'}
  - {at: 5s, operator: job plan -var 'crons=0 0 29 2 *' launch.nomad, exit: 1, says: '2028-02-29T00:00'}
  - {at: 5s, operator: job plan -var 'crons=@monthly;@weekly;@yearly' launch.nomad, exit: 1, says: '2026-01-04T00:00'}
  - {at: 5s, operator: job plan -var 'crons=0 12 4 jul *' -var zone=America/New_York launch.nomad, exit: 1, says: '2026-07-04T12:00:00-04:00'}
  - {at: 5s, operator: job plan -var 'crons=0 20 31 12 *' -var zone=America/New_York launch.nomad, exit: 1, says: '2025-12-31T20:00:00-05:00'}
  - {at: 5s, operator: job plan -var 'crons=30 2 29 3 *' -var zone=Europe/Berlin launch.nomad, exit: 1, says: '2027-03-29T02:30:00+02:00'}
  - {at: 5s, operator: job plan -var 'crons=0 2-3 29 3 *' -var zone=Europe/Berlin launch.nomad, exit: 1, says: '2026-03-29T03:00:00+02:00'}
  - {at: 5s, operator: job plan -var 'crons=30 2 25 10 *' -var zone=Europe/Berlin launch.nomad, exit: 1, says: '2026-10-25T02:30:00+02:00'}
  - {at: 5s, operator: job plan -var 'crons=0 12 2 1 *' -var zone=Australia/Sydney launch.nomad, exit: 1, says: '2026-01-02T12:00:00+11:00'}
  # A retry is a new version, and those who wait for the job find its result.
  - {at: 12s, operator: job run -wait -var id=sums -var type=batch jobs/adjustable.nomad, exit: 2}
  - {at: 12.2s, run: jobs/adjustable.nomad, vars: {id: resize, type: batch, parameterized: '[{}]'}}
  - {at: 12.4s, run: jobs/adjustable.nomad, vars: {id: slow, type: batch, parameterized: '[{max_concurrent=1}]'}}
  - {at: 12.6s, run: jobs/adjustable.nomad, vars: {id: nightly, type: batch, periodic: '[{crons=["@yearly"],prohibit_overlap=true}]'}}
  - {at: 14.6s, run: jobs/adjustable.nomad, vars: {id: late, type: batch, dependency: '[{name="sums"}]'}}
  - {at: 14.8s, operator: 'operator api /v1/jobs/health?job=late', says: '"Kind":"dependency-failed"'}
  - {at: 15s, run: jobs/adjustable.nomad, vars: {id: later, type: batch, release: 2, dependency: '[{name="sums",match=["release"]}]'}}
  - at: 15.2s
    operator: operator api /v1/job/later/gate
    says: ['"Stage":"dependency"', '"Name":"sums"', '"Match":["release"]', '"Met":false']
  - {at: 15.4s, operator: job retry -wait sums, exit: 0}
  - {at: 17.4s, operator: job retry -detach sums, exit: 1, says: it has succeeded}
  - {at: 17.6s, run: jobs/adjustable.nomad, vars: {id: late, type: batch, dependency: '[{name="sums"}]'}}
  - at: 17.8s
    operator: job dispatch -detach -priority 70 -meta colour=red -idempotency-token t resize payload
    matches: '(resize/dispatch-\S+)'
    keep: child
  - {at: 18.8s, run: jobs/adjustable.nomad, vars: {id: resize, type: batch, parameterized: '[{}]', release: 2}}
  - {at: 19s..20s, restart: server-1}
  - {at: 25s, operator: 'operator api -X PUT /v1/job/${child}/retry'}
  - {at: 25s, operator: 'operator api -X PUT /v1/job/${child}/retry'}
  - at: 25.2s
    operator: 'operator api /v1/job/${child}'
    says: ['"Version":1,', '"Priority":70', '"colour":"red"', '"release":"2"', '"Payload":"aGVsbG8="']
  - {at: 25.4s, operator: job dispatch -detach -idempotency-token t resize, says: '${child}'}
  - {at: 26.4s, operator: 'operator api /v1/jobs/health?job=resize', says: ['"Health":"degraded"', '"FailedRuns":1']}
  - {at: 26.6s, operator: job stop -detach resize}
  - {at: 26.8s, operator: 'job retry -detach ${child}', exit: 1, says: is stopped}
  - {at: 27s, operator: job dispatch -detach resize, exit: 1, says: is stopped}
  - {at: 27s, operator: 'job stop -detach ${child}'}
  # Only the children that wait are cancelled.
  - at: 27.2s
    operator: job dispatch -detach -idempotency-token t -id-prefix-template one slow
    matches: '(slow/dispatch-one-\S+)'
    keep: first
  - {at: 27.4s, operator: job dispatch -detach slow, matches: '(slow/dispatch-\S+)', keep: second}
  - {at: 27.6s, operator: job dispatch -detach slow, matches: '(slow/dispatch-\S+)', keep: third}
  - {at: 27.8s, operator: 'operator api /v1/job/${third}/gate', says: ['"Position":2', '"Waiting":2']}
  - {at: 28s, operator: 'job retry -detach ${first}', exit: 1, says: it has not ended}
  - at: 28.2s
    operator: operator api /v1/jobs/plan
    input: '{"Changes": [{"JobID": "slow", "Action": "stop"}]}'
    says: ['"ChildCount":3', '"WaitingChildCount":2']
  - {at: 28.4s, operator: 'operator api -X DELETE /v1/job/slow?cancel_waiting=true&purge=true', says: '"CancelledChildren":2'}
  - at: 28.6s
    operator: 'operator api -filter Stop==false /v1/jobs?prefix=slow'
    says: '${first}'
    omits: ['${second}', '${third}', '"ID":"slow"']
  # A forced launch ignores prohibit_overlap, but a retry does not.
  - {at: 28.8s, operator: operator api -X PUT /v1/job/nightly/periodic/force}
  - {at: 29s, operator: 'operator api /v1/jobs?prefix=nightly/', matches: '"(nightly/periodic-\d+)"', keep: launch}
  - {at: 29.2s, operator: operator api -X PUT /v1/job/nightly/periodic/force}
  - {at: 29.4s, operator: 'operator api /v1/jobs?prefix=nightly/&count_by=Status', says: '[{"Value":"running","Count":2}]'}
  - {at: 29.6s, operator: 'job stop -detach ${launch}'}
  - {at: 30.6s, operator: 'job retry -detach ${launch}', exit: 1, says: prohibits overlap}
  - {at: 30.8s, operator: job hold nightly}
  - {at: 31s, run: jobs/adjustable.nomad, vars: {id: nightly, type: batch, periodic: '[{crons=["@yearly"]}]'}}
  - {at: 31.2s, operator: 'operator api /v1/jobs/health?job=nightly', says: '"Health":"held"'}
  - {at: 31.4s, operator: 'job retry -detach ${launch}', exit: 1, says: is held}
  - {at: 31.6s, operator: job release nightly}
  - {at: 31.8s, operator: 'job retry -detach ${launch}'}
  - {at: 32s, operator: 'operator api /v1/jobs/health?job=nightly', says: '"Health":"scheduled"'}
  - {at: 32.2s, operator: job eval -detach nightly, exit: 1, says: periodic}
  - {at: 32.4s, operator: operator history -type dispatch -job slow, says: ['${first}', '${third}'], omits: resize}
  - {at: 32.6s, run: jobs/adjustable.nomad, vars: {id: sums, type: batch, release: 2}}
until: 33.6s
expect:
  - {job: late, running: 1}
  - {job: later, running: 1}
require: [a dependency failed, a run with matching metadata met a dependency]
