# Tasks of a service and of a dispatched job print their identities, which an operator then uses before and after they end.
name: identity-claims
about: >
  A token names its job, group and task, and has the extra claims of its namespace. It works in the API only if it is meant
  for Nomad, and only while its allocation runs. Its root key cannot be removed for as long.
cluster:
  servers: 1
  clients: [{count: 1, class: large, datacenter: east}]
  acls: true
  config: {oidc_issuer: "https://nomad.example.test"}
files:
  shop.hcl: |
    name = "shop"
    required_extra_claims {
      team  = "${job.meta.team}"
      where = "${job.id}/${group.name}/${task.name}"
    }
    optional_extra_claims {
      node   = "${node.class} in ${node.datacenter}"
      unused = "${node.pool}"
    }
  app.nomad: |
    variable "dispatched" { default = 0 }
    job "app" {
      namespace = "shop"
      type      = var.dispatched == 0 ? "service" : "batch"
      meta { team = "blue" }
      dynamic "parameterized" {
        for_each = range(var.dispatched)
        content {}
      }
      group "main" {
        task "server" {
          driver = "raw_exec"
          config { command = "/bin/server" }
          identity { env = true }
          identity {
            name         = "aws"
            aud          = ["sts.example.test", "s3.example.test"]
            env          = true
            ttl          = "1h"
            extra_claims = ["node"]
          }
          template {
            destination = "local/tokens"
            data        = <<-END
              {{ range $name := "NOMAD_TOKEN NOMAD_TOKEN_aws" | split " " }}{{ $claims := index (env $name | split ".") 1 }}
              {{ $name }}={{ env $name }}
              {{ print $claims (sprig_repeat (len $claims | multiply 3 | modulo 4 | sprig_int) "=") | base64URLDecode }}
              {{ end }}
            END
          }
        }
      }
    }
tasks: {report: {runs: 10s}}
timeline:
  - {at: 21s, operator: namespace apply shop.hcl}
  - {at: 22s, run: app.nomad}
  - {at: 22s, run: app.nomad, id: report, vars: {dispatched: "1"}}
  - {at: 22s, operator: var put -namespace shop nomad/jobs/app word=own}
  - {at: 22s, operator: var put -namespace shop nomad/jobs/report word=inherited}
  - {at: 23s, operator: job dispatch -detach -namespace shop report, matches: 'Job ID += (\S+)', keep: child}
  - &tokens
    at: 26s
    operator: alloc fs -namespace shop -job app server/local/tokens
    says:
      - '"extra_claims":{"team":"blue","where":"app/main/server"}'
      - '"extra_claims":{"node":"large in east","team":"blue","where":"app/main/server"}'
      - '"iss":"https://nomad.example.test","sub":"global:shop:app:main:server:default","aud":"nomadproject.io","nbf"'
      - '"sub":"global:shop:app:main:server:aws","aud":["sts.example.test","s3.example.test"],"exp":'
    matches: 'NOMAD_TOKEN=(\S+)'
    keep: own
  - {<<: *tokens, matches: 'NOMAD_TOKEN_aws=(\S+)', keep: foreign}
  - <<: *tokens
    operator: alloc fs -namespace shop -job ${child} server/local/tokens
    says: ['"nomad_job_id":"report"', '"where":"report/main/server"', "global:shop:report:main:server:default"]
    keep: of_child
  - &allowed {at: 27s, operator: "operator api -verbose -token ${own} /v1/var/nomad/jobs/app?namespace=shop", says: < 200}
  - &refused {at: 27s, operator: "operator api -verbose -token ${foreign} /v1/var/nomad/jobs/app?namespace=shop", says: < 403}
  - {<<: *refused, operator: "operator api -verbose -token ${own} /v1/var/nomad/jobs/report?namespace=shop"}
  - &child {<<: *allowed, operator: "operator api -verbose -token ${of_child} /v1/var/nomad/jobs/report?namespace=shop"}
  - {at: 28s, operator: operator root keyring list -verbose, matches: '(\S+) +active', keep: key}
  - {at: 29s, operator: operator root keyring rotate -now -full}
  - {at: 30s..32s, restart: server-1}
  - {at: 38s, operator: "operator root keyring remove ${key}", exit: 1, says: in use}
  - {<<: *allowed, at: 39s}
  - {<<: *child, at: 50s, says: < 403}
  - {at: 51s, operator: job stop -detach -namespace shop app}
  - {<<: *allowed, at: 58s, says: < 403}
  - {at: 59s, operator: "operator root keyring remove ${key}"}
until: 60s
require: [an allocation completed, a root key was removed]
