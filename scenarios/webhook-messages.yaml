# A server posts to its webhook in each format, and the webhook's error page repeats the secrets of the request.
name: webhook-messages
about: >
  Each receiver here refuses the text that its format must contain, so status 400 shows that it was sent. No secret of the URL
  reaches an operator, and the heartbeat stops while alerts do not arrive.
cluster:
  servers: 1
  config:
    telemetry: {problem_interval: 1s, problem_webhook_url: "https://chat.test/json"}
sites:
  https://chat.test/json: {refuses: '"Region":"global","Problems":[]'}
  https://chat.test/slack: {refuses: '"mrkdwn":false'}
  https://chat.test/discord: {refuses: '"allowed_mentions":{"parse":[]}'}
  https://chat.test/teams: {refuses: '{"type":"TextRun","text":"'}
  https://chat.test/google: {refuses: '{"text":"'}
  https://chat.test/text: {refuses: Nothing is wrong}
  https://chat.test/alerts: {refuses: '"alertname":"NomadProblem","severity":"warning","kind":"test"'}
  https://chat.test/hooks/secret-path: {status: 404, text: no hook secret-path for secret-token}
  https://pulse.test/ping: {outages: [{from: 24s, for: 1h}]}
timeline:
  - &test {at: 8s, operator: operator webhook test, exit: 1..2, says: "400"}
  - {at: 9s, reload: server-1, config: {telemetry: {problem_webhook_format: slack, problem_webhook_url: "https://chat.test/slack"}}}
  - {<<: *test, at: 9500ms}
  - {at: 10s, reload: server-1, config: {telemetry: {problem_webhook_format: discord, problem_webhook_url: "https://chat.test/discord"}}}
  - {<<: *test, at: 10500ms}
  - {at: 11s, reload: server-1, config: {telemetry: {problem_webhook_format: teams, problem_webhook_url: "https://chat.test/teams"}}}
  - {<<: *test, at: 11500ms}
  - {at: 12s, reload: server-1, config: {telemetry: {problem_webhook_format: google-chat, problem_webhook_url: "https://chat.test/google"}}}
  - {<<: *test, at: 12500ms}
  - {at: 13s, reload: server-1, config: {telemetry: {problem_webhook_format: text, problem_webhook_url: "https://chat.test/text"}}}
  - {<<: *test, at: 13500ms}
  - {at: 14s, reload: server-1, config: {telemetry: {problem_webhook_format: alertmanager, problem_webhook_url: "https://chat.test/alerts"}}}
  - {<<: *test, at: 14500ms}
  - at: 15s
    reload: server-1
    config:
      telemetry:
        problem_webhook_url: https://chat.test/hooks/secret-path
        problem_webhook_token: secret-token
        problem_heartbeat_url: https://pulse.test/ping
  - {<<: *test, at: 15500ms, says: ["404", no hook], omits: secret-}
  - {at: 16s, run: jobs/big.nomad}
  - {at: 16s, for: 22s, operator: monitor, says: the problem webhook failed, omits: [secret-, the heartbeat failed]}
  - {at: 38s, operator: operator problems -json, exit: 1..2, says: [webhook-failing, no hook], omits: [secret-, heartbeat-failing]}
  - {at: 39s, reload: server-1, config: {telemetry: {problem_webhook_format: json, problem_webhook_url: "https://chat.test/json"}}}
until: 40s
expect:
  - {job: big, unplaced: true}
require: [the webhook accepted a problem]
