# A state with objects of every kind is exported in HashiCorp Nomad's format, and then imported.
name: imported-objects
about: >
  The export names what it stops or leaves behind. The import keeps settings, tokens, versions and variables, and holds the
  jobs that could run in both clusters, also across a restart.
cluster: {servers: 1, clients: 1, acls: true}
files:
  work.nomad: |
    variable "type" { default = "service" }
    variable "tag" { default = "one" }
    variable "volumes" { default = 0 }
    job "work" {
      type = var.type
      group "main" {
        dynamic "update" {
          for_each = var.tag == "two" ? [1] : []
          content { canary = 1 }
        }
        dynamic "volume" {
          for_each = range(var.volumes)
          labels   = ["data"]
          content {
            type   = "host"
            source = "data"
            sticky = true
          }
        }
        service {
          name     = "work"
          provider = "nomad"
        }
        scaling { max = 7 }
        task "main" {
          driver = "raw_exec"
          config { command = "/bin/${var.tag}" }
        }
      }
    }
  volume.hcl: |
    type      = "host"
    name      = "data"
    plugin_id = "mkdir"
    capability {
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
tasks: {long: {runs: 30s}, done: {runs: 100ms}}
timeline:
  - {at: 21s, operator: namespace apply -description kept team}
  - {at: 21s, operator: node pool apply pools/edge.nomad.hcl}
  - {at: 21s, operator: acl policy apply reads parts/reads.policy.hcl}
  - {at: 21s, operator: operator scheduler set-config -scheduler-algorithm=spread -preempt-batch-scheduler=true}
  - {at: 21s, operator: volume create volume.hcl}
  - {at: 21s, operator: acl auth-method create -name sso -type JWT -token-locality local -max-token-ttl 1h -config @parts/login.method.json}
  - {at: 22s, operator: acl role create -name readers -policy reads}
  - {at: 23s, operator: "acl token create -role-name readers -ttl 1h -t {{.SecretID}}", keep: member}
  - {at: 22s, operator: var put -namespace team app/word word=secret}
  - {at: 23s, operator: operator root keyring rotate -now}
  - {at: 24s, operator: "operator api -X PUT /v1/var/app/lock?lock-acquire", input: '{"Items": {"a": "b"}, "Lock": {"TTL": "5m"}}'}
  - {at: 22s, operator: job run -detach work.nomad}
  - {at: 23s, operator: job tag apply -name golden -version 0 work}
  - {at: 25s, operator: job run -detach -var tag=two work.nomad}
  - {at: 25s, run: work.nomad, id: long, vars: {type: batch}}
  - {at: 25s, run: work.nomad, id: done, vars: {type: batch}}
  - {at: 28s, run: work.nomad, id: writer, vars: {volumes: "1"}}
  - {at: 28s, run: work.nomad, id: stopped}
  - {at: 30s, stop: stopped}
  - at: 33s
    operator: operator snapshot save -format=nomad nomad.snap
    matches: ['long.*it has not ended', 'writer.*it writes to a volume', 'Lock on default/app/lock', 'Deployment of default/work']
    omits: done
  - {at: 34s, operator: var put app/later word=lost}
  - {at: 35s, operator: operator snapshot restore -leave-behind nomad.snap, exit: 1, says: -replace}
  - {at: 35s, operator: operator snapshot restore -replace nomad.snap, exit: 1, says: locks}
  - {at: 36s, operator: operator snapshot restore -replace -leave-behind=locks nomad.snap, says: [long, writer]}
  - {at: 38s..40s, restart: server-1}
  - {at: 45s, operator: "operator api -verbose -token ${member} /v1/jobs", says: [< 200, writer]}
  - {at: 45s, operator: var get -namespace team app/word, says: secret}
  - {at: 45s, operator: var list, says: app/lock, omits: later}
  - {at: 45s, operator: acl auth-method info sso, says: "https://login.test/keys"}
  - {at: 45s, operator: scaling policy list, says: writer}
  - {at: 45s, operator: namespace list, says: kept}
  - {at: 45s, operator: node pool list, says: edge}
  - {at: 45s, operator: operator scheduler get-config, matches: ['Algorithm += spread', 'Batch Scheduler += true']}
  - {at: 45s, operator: job history work, says: [golden]}
  - {at: 45s, operator: "operator api /v1/job/work/submission?version=1", says: two}
  - {at: 45s, operator: job status, matches: ['long .*held', 'writer .*held', 'done .*dead', 'stopped .*dead']}
  - {at: 60s, operator: job release -all}
  - {at: 70s, operator: volume status -type host, matches: 'data .*ready'}
  - {at: 70s, operator: volume claim list, says: writer}
until: 71s
expect:
  - {always: job long live = 0 and job writer live = 0, from: 45s, to: 59s}
  - {job: writer, running: 1}
require: [a saved state was restored, a held job was released]
