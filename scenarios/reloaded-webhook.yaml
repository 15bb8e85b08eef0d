# The webhook and the heartbeat fail, and are repaired and broken again by reloads, which also change the schedulers.
name: reloaded-webhook
about: >
  A reload replaces these settings without a restart. The problems and metrics of an old address must end with it, and a
  reload that leaves the schedulers alone must not undo what was set through the API.
cluster:
  servers: 1
  config:
    telemetry:
      problem_interval: 1s
      problem_webhook_url: https://chat.test/down
      problem_webhook_format: slack
      problem_heartbeat_url: https://pulse.test/down
sites:
  https://chat.test/down: {status: 503}
  https://chat.test/up: {}
  https://chat.test/later: {outages: [{from: 0s, for: 54s}]}
  https://pulse.test/down: {status: 500}
  https://pulse.test/up: {}
timeline:
  - {at: 8s, run: jobs/big.nomad}
  - {at: 20s, operator: operator problems -json, exit: 1..2, says: webhook-failing}
  - &metrics
    at: 20s
    operator: operator metrics -format=prometheus
    matches: ['problems_webhook_failures\S* [2-9]', 'problems_open\S*job="big"\S* 1', 'problems_job_down\S*job="big"\S* 1']
  - {at: 20s, operator: operator webhook test, exit: 1..2, says: "503"}
  - {at: 21s..23s, reload: server-1, config: {telemetry: {problem_webhook_url: "https://chat.test/up"}}}
  - {at: 32s, operator: operator problems -json, exit: 1..2, says: heartbeat-failing, omits: webhook-failing}
  - {<<: *metrics, at: 32s, matches: 'problems_webhook_failures\S* 0'}
  - {at: 33s, reload: server-1, config: {telemetry: {problem_heartbeat_url: "https://pulse.test/up"}}}
  - {at: 36s, operator: operator problems -json, exit: 1..2, omits: [heartbeat-failing, webhook-failing]}
  - {at: 36s, operator: operator webhook test -json, says: [slack, "200"]}
  # A new address gets only what is undelivered, unless it is an Alertmanager.
  - {at: 43s, reload: server-1, config: {telemetry: {problem_webhook_url: "https://chat.test/later"}}}
  - {<<: *metrics, at: 47s, matches: 'problems_webhook_failures\S* 0'}
  - {at: 48s, reload: server-1, config: {telemetry: {problem_webhook_format: alertmanager}}}
  - {<<: *metrics, at: 53s}
  - {at: 62s, operator: operator problems -json, exit: 1..2, omits: webhook-failing}
  - {at: 63s, stop: big, purge: true}
  - {<<: *metrics, at: 72s, matches: 'problems_critical\S* 0', omits: [problems_open, problems_job_down]}
  - {at: 10s, operator: operator api -X PUT /v1/agent/schedulers/config, input: '{"num_schedulers": 1, "enabled_schedulers": ["service", "_core"]}'}
  - {at: 50s, operator: operator api /v1/agent/schedulers/config, says: '"num_schedulers":1', omits: batch}
  - {at: 64s, reload: server-1, config: {num_schedulers: 3}}
  - {at: 65s, operator: operator api /v1/agent/schedulers/config, says: ['"num_schedulers":3', batch]}
  - {at: 66s, reload: server-1, config: {num_schedulers: 2}}
  - {at: 67s, operator: operator api /v1/agent/schedulers/config, says: '"num_schedulers":2'}
until: 73s
expect:
  - {job: big, unplaced: true}
require: [a job was stopped]
