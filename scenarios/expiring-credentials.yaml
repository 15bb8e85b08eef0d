# Vault tokens, leases, certificates and identities expire on schedule, although the agent restarts in the middle of their lives.
name: expiring-credentials
about: >
  A restart of the agent must neither renew a credential early nor extend its life. Each replacement applies its change_mode
  once, and only to the task that holds it.
cluster: {servers: 1, clients: 1, vault: true, vault_token_ttl: 200s}
vault_secrets: {shop/db: {password: swordfish}}
files:
  holders.nomad: |
    job "holders" {
      group "templates" {
        dynamic "task" {
          for_each = {
            certificate = "{{ with pkiCert \"pki/issue/web\" \"common_name=web\" }}{{ .Cert }}{{ end }}"
            lasting     = "{{ with pkiCert \"pki/issue/lasting\" \"common_name=web\" }}{{ .Cert }}{{ end }}"
            lease       = "{{ with secret \"database/creds/shop\" }}{{ .Data.password }}{{ end }}"
            static      = "{{ (secret \"shop/db?version=1\").Data.data.password }} {{ secrets \"shop/\" }} {{ secrets \"shop/none\" }}"
            random      = "{{ sprig_randInt 0 1000000 }} {{ timestamp }}"
          }
          labels = [task.key]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            vault { change_mode = "noop" }
            template {
              data        = task.value
              destination = "local/value"
              splay       = "0s"
              wait {
                min = "1s"
                max = "1s"
              }
            }
          }
        }
      }
      group "tokens" {
        dynamic "task" {
          for_each = { restarted = "restart", signalled = "signal", unaware = "noop", expiring = "restart" }
          labels   = [task.key]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            vault {
              change_mode            = task.value
              change_signal          = "SIGUSR1"
              allow_token_expiration = task.key == "expiring"
              disable_file           = task.key == "unaware"
            }
            template {
              data        = task.key == "unaware" ? "no file" : "<{{ file \"secrets/vault_token\" }}>"
              destination = "local/token"
              change_mode = "noop"
            }
          }
        }
      }
      group "identities" {
        dynamic "task" {
          for_each = ["restart", "signal", "noop"]
          labels   = ["id-${task.value}"]
          content {
            driver = "raw_exec"
            config { command = "/usr/bin/app" }
            identity {
              name          = "aws"
              aud           = ["aws"]
              file          = true
              ttl           = "3m"
              change_mode   = task.value
              change_signal = task.value == "signal" ? "SIGUSR2" : ""
            }
            template {
              data        = "{{ file \"secrets/nomad_aws.jwt\" | sha256Hex }}"
              destination = "local/digest"
              change_mode = "noop"
            }
          }
        }
      }
    }
timeline:
  - {at: 22s, run: holders.nomad}
  - {at: 32s, operator: alloc fs -job -group templates holders static/local/value, says: "swordfish [db] []"}
  - {at: 32s, operator: alloc fs -job -group tokens holders unaware/secrets, omits: vault_token}
  - {at: 32s, operator: &renewed alloc fs -job -group tokens holders signalled/local/token, keep: RENEWED}
  - {at: 32s, operator: &expiring alloc fs -job -group tokens holders expiring/local/token, keep: EXPIRING}
  - {at: 32s, operator: &identity alloc fs -job -group identities holders id-noop/local/digest, keep: IDENTITY}
  - {at: 37s..47s, vault: sealed, for: 5s..15s}
  - {at: 67s..77s, restart: client-1}
  - {at: 82s..97s, restart: client-1}
  - at: 107s
    operator: &tasks >-
      job allocs -t '{{range .}}{{range $name, $task := .TaskStates}}{{$name}} {{.Restarts}}
      {{- range .Events}}{{with .Details.task_signal}} {{.}}{{end}}{{end}}, {{end}}{{end}}' holders
    says:
      - certificate 0, lasting 0, lease 0, random 0, static 0,
      - expiring 0, restarted 0, signalled 0, unaware 0,
      - id-noop 0, id-restart 0, id-signal 0,
  - {at: 107s, operator: *identity, says: "${IDENTITY}"}
  # Identities are renewed at half of their three minutes, and the certificate shortly before its two minutes are over.
  - {at: 120s, operator: *tasks, says: ["certificate 0,", "id-noop 0, id-restart 1, id-signal 0 SIGUSR2,"]}
  - {at: 142s, operator: *tasks, says: "certificate 1, lasting 0, lease 0, random 0, static 0,"}
  - {at: 142s, operator: *identity, omits: "${IDENTITY}"}
  - {at: 147s..162s, restart: client-1}
  - at: 187s
    operator: *tasks
    says:
      - certificate 1, lasting 0, lease 0, random 0, static 0,
      - expiring 0, restarted 0, signalled 0, unaware 0,
      - id-noop 0, id-restart 1, id-signal 0 SIGUSR2,
  - {at: 187s, operator: *renewed, says: "${RENEWED}"}
  # The tokens have reached their maximum TTL. A lease ends with its token, but a certificate does not.
  - at: 226s
    operator: *tasks
    says:
      - lasting 0, lease 1, random 0, static 0,
      - expiring 0, restarted 1, signalled 0 SIGUSR1, unaware 0,
      - id-noop 0, id-restart 2, id-signal 0 SIGUSR2 SIGUSR2,
  - {at: 227s..232s, restart: client-1}
  - {at: 236s, operator: *expiring, says: "${EXPIRING}"}
  - {at: 237s, operator: job restart -yes -group tokens -task expiring holders}
  - at: 257s
    operator: *tasks
    says:
      - certificate 2, lasting 0, lease 1, random 0, static 0,
      - expiring 1, restarted 1, signalled 0 SIGUSR1, unaware 0,
  - {at: 257s, operator: *renewed, omits: "${RENEWED}"}
  - {at: 257s, operator: *expiring, omits: "${EXPIRING}"}
  - {at: 258s, stop: holders}
until: 260s
expect:
  - {count_of: allocation placed, is: 3}
  - {never: allocation failed}
require: [a template's change was acted on, a restarted client looked for its tasks]
