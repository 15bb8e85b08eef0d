# Vault and Consul are away for longer than a token lasts, while the agent restarts. Later the machine reboots without them.
name: absent-services
about: >
  Running tasks go on, and get a new token when Vault returns. A starting task waits and says why. The node keeps its
  attributes over a restart of the agent, but not over a reboot.
cluster: {servers: 1, clients: 1, vault: true, consul: true}
consul_keys: {colour: red}
files:
  app.nomad: |
    job "app" {
      group "app" {
        restart { delay = "1s" }
        task "app" {
          driver = "raw_exec"
          config { command = "/usr/bin/app" }
          vault {
            change_mode   = "signal"
            change_signal = "SIGUSR1"
          }
          template {
            data        = "{{ key \"colour\" }} {{ (secret \"database/creds/shop\").Data.password }}"
            destination = "local/value"
            change_mode = "noop"
          }
        }
      }
    }
timeline:
  - {at: 22s, run: app.nomad}
  - {at: 27s, operator: &file alloc fs -job app app/local/value, matches: 'red (\d+)', keep: LEASE}
  - {at: 28s..32s, vault: away, for: 70s}
  - {at: 28s..32s, consul_away: client-1, for: 70s}
  - {at: 35s, run: app.nomad, id: late}
  - {at: 36s, consul_key: colour, value: blue}
  - {at: 45s..85s, restart: client-1}
  - {at: 96s, operator: &node "node status -self -t '{{.Attributes}} {{.Links}}'", on: client-1, says: [" vault.version", consul.version, "consul:dc1.client-1"]}
  - {at: 96s, operator: *file, says: "red ${LEASE}"}
  - at: 96s
    operator: &tasks >-
      alloc status -t '{{range .}}{{.JobID}} {{.ClientStatus}} {{with .TaskStates.app}}{{.Restarts}}
      {{- range .Events}}{{if eq .Type "Signaling"}}+{{end}}{{end}}{{end}}, {{end}}'
    says: ["app running 0,", "late pending 0,"]
  - {at: 96s, operator: job allocs -json late, says: ['"Vault"', connection refused]}
  - {at: 175s, operator: *tasks, says: ["app running 0+,", "late running 0,"]}
  - {at: 175s, operator: *file, says: blue, omits: "${LEASE}"}
  - {at: 176s, stop: late}
  - {at: 180s, vault: away, for: 30s}
  - {at: 180s, trouble: consul, fails: 100%, for: 30s}
  - {at: 181s..183s, reboot: client-1, for: 1s}
  - {at: 205s, operator: *node, on: client-1, omits: [" vault.version", consul.version]}
  - {at: 245s, operator: *node, on: client-1, says: [" vault.version", consul.version]}
until: 246s
expect:
  - {always: job app running = 1, from: 25s, to: 180s}
  - {job: app, running: 1}
  - {never: allocation failed}
require: [a task survived a signal, a restarted client looked for its tasks]
