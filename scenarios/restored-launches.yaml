# A snapshot is restored after a periodic job has launched again, a token was deleted and a lock was released.
name: restored-launches
about: >
  The launch that was due since the snapshot is skipped, and the command names that job. Streams close, blocking queries wake,
cluster: {servers: 1, clients: 1, acls: true}
files:
  tick.nomad: |
    job "tick" {
      type = "batch"
      periodic { crons = ["*/20 * * * * * *"] }
      task "tick" {
        driver = "raw_exec"
        config { command = "/bin/tick" }
      }
    }
tasks: {"tick*": {runs: 100ms}}
timeline:
  - {at: 32s, run: tick.nomad}
  - {at: 32s, operator: "acl token create -type management -t {{.SecretID}}", keep: early}
  - {at: 33s, operator: "operator api -token ${early} /v1/acl/token/self", matches: '"AccessorID":"(.*?)"', keep: accessor}
  - {at: 33s, operator: var put app/word word=saved}
  - at: 41s
    operator: operator api -X PUT /v1/var/app/lock?lock-acquire
    input: '{"Lock": {"TTL": "10s", "LockDelay": "1s"}}'
    matches: '"ID":"(.+?)"'
    keep: lock
  - {at: 44s, operator: operator snapshot save whole.snap}
  - {at: 45s, operator: "acl token delete ${accessor}"}
  - {at: 45s, operator: "acl token create -type management -t {{.SecretID}}", keep: late}
  - {at: 45s, operator: var put -force app/word word=changed}
  - {at: 46s, operator: operator root keyring rotate -now -full}
  - {at: 61s, operator: operator api /v1/var/app/word, matches: '"ModifyIndex":(\d+)', keep: index}
  - {at: 62s, operator: "operator api /v1/var/app/word?index=${index}&wait=50s", says: saved}
  - {at: 62s, for: 10s, operator: "operator api /v1/event/stream?topic=Variable", says: subscription closed}
  - {at: 63s..65s, operator: operator snapshot restore whole.snap, says: [tick, skipped]}
  - {at: 68s, operator: "operator api -verbose -token ${early} /v1/jobs", says: < 200}
  - {at: 68s, operator: "operator api -verbose -token ${late} /v1/jobs", says: < 403}
  - {at: 68s, for: 1s, operator: "operator api /v1/event/stream?topic=Job", omits: tick}
  - {at: 72s, operator: operator api /v1/var/app/lock, says: "${lock}"}
  - {at: 78s, operator: operator api /v1/job/tick/summary, says: '"Pending":0,"Running":0,"Dead":1'}
  - {at: 79s, operator: operator api /v1/var/app/lock, omits: "${lock}"}
  - {at: 83s, operator: operator api /v1/job/tick/summary, says: '"Pending":0,"Running":0,"Dead":2'}
  - {at: 84s, stop: tick}
until: 85s
require: [a saved state was restored]
