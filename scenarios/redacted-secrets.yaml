# Secrets from each source reach task events and check outputs in several encodings, also after a restart of the agent.
name: redacted-secrets
about: >
  Events and `alloc checks` show ***** for a secret of six bytes or more. A provider may not be given variables that select
  code.
cluster:
  servers: 1
  clients: 1
  vault: true
  machine: {files: {/var/lib/nomad/common_plugins/secrets/sim: 1.0.0}}
vault_kv_versions: {legacy: 1}
vault_secrets:
  legacy/db: {password: old-fashioned}
  modern/db: {password: brand-new-one, other: from-a-template}
variables:
  nomad/jobs/keeper: {password: "sword fish&chips", short: brief, read: only-in-a-template}
files:
  keeper.nomad: |
    job "keeper" {
      secret "own" {
        provider = "nomad"
        path     = "nomad/jobs/keeper"
      }
      group "keeper" {
        task "keeper" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          vault {}
          identity { env = true }
          secret "old" {
            provider = "vault"
            path     = "legacy/db"
          }
          secret "new" {
            provider = "vault"
            path     = "modern/data/db"
            config { engine = "kv_v2" }
          }
          secret "third" {
            provider = "sim"
            path     = "shop"
            env { TOKEN = "${secret.own.short}" }
          }
          env {
            ALL = "${secret.own.password}|${secret.old.password}|${secret.new.password}|${secret.third.token}"
            ODD = "${secret.own.none}"
          }
          template {
            destination = "secrets/env"
            env         = true
            data        = <<-EOT
              {{ $password := env "ALL" | split "|" | sprig_first -}}
              FORMS="{{ urlquery $password }}|{{ html $password }}|{{ printf "%x" $password }}|{{ base64Encode "old-fashioned" }}"
              READ={{ (nomadVar "nomad/jobs/keeper").read }}|{{ (secret "modern/db").Data.data.other }}
            EOT
          }
          template {
            destination = "local/all"
            data        = "{{ env \"ALL\" }}"
          }
          service {
            name     = "keeper"
            provider = "nomad"
            check {
              type     = "script"
              command  = "/bin/echo"
              args     = ["<${ALL}>", "<${FORMS}>", "<${READ}>", "<${VAULT_TOKEN}|${NOMAD_TOKEN}>"]
              interval = "3s"
              timeout  = "1s"
            }
          }
        }
      }
    }
  wrong.nomad: |
    job "wrong" {
      type = "batch"
      reschedule { attempts = 0 }
      group "wrong" {
        restart { attempts = 0 }
        task "preload" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          secret "third" {
            provider = "sim"
            path     = "shop"
            env { ld_preload = "local/code" }
          }
        }
      }
      group "image" {
        restart { attempts = 0 }
        task "image" {
          driver = "docker"
          config { image = "shop/${secret.third.label}:1" }
          secret "third" {
            provider = "sim"
            path     = "hidden-name"
          }
        }
      }
    }
images: {shop/hidden-name:1: {missing: true}}
timeline:
  - {at: 22s, run: keeper.nomad}
  - {at: 22s, run: wrong.nomad}
  - {at: 30s, operator: "job allocs -t '{{(index . 0).ID}}' keeper", keep: ID}
  - &file
    at: 31s
    operator: alloc fs -job keeper keeper/local/all
    says: sword fish&chips|old-fashioned|brand-new-one|brief
  - &checks
    at: 31s
    operator: "alloc checks ${ID}"
    says: <*****|*****|*****|brief> <*****|*****|*****|*****ZA==> <*****|*****> <*****|*****>
  - {at: 31s, operator: job allocs -json keeper, says: "secret.own.none} has no value"}
  - {at: 31s, operator: job allocs -json wrong, says: [env cannot set ld_preload, "shop/*****:1"], omits: hidden-name}
  - {at: 32s, operator: var put -force nomad/jobs/keeper password=changed read=only-in-a-template}
  - {at: 33s..36s, restart: client-1}
  - {<<: *checks, at: 45s}
  - {at: 46s, operator: "alloc restart ${ID}"}
  - {<<: *checks, at: 55s}
  - {<<: *file, at: 55s}
until: 56s
converges: false
expect:
  - {job: keeper, running: 1}
  - {count_of: allocation failed, is: 2}
require: [a task started with secrets, a restarted client looked for its tasks]
