# A database is released while its machine's agent is stopped. The release waits, and no request fails.
name: site-update-during-stop
about: >
  An update unlisted the running database at once, although its replacement could not start before the stopped agent had
  ended it.
cluster: {servers: 3, clients: 3, shape: combined, config: {client: {stop_grace: 5m}}}
files:
  db.nomad: |
    job "db" {
      group "db" {
        affinity {
          attribute = "${node.unique.name}"
          value     = "client-1"
          weight    = 100
        }
        network {
          port "db" {}
        }
        service {
          name     = "db"
          provider = "nomad"
          port     = "db"
        }
        task "db" {
          driver = "raw_exec"
          config { command = "/bin/db" }
        }
      }
    }
visitors:
  app: {service: db, via: api, "on": [client-2]}
timeline:
  - {at: 25s, run: db.nomad}
  - {at: 60s, stop_agent: client-1, for: 1m}
  - {at: 70s, run: db.nomad, memory_mb: 150}
until: 160s
expect:
  - {count_of: allocation placed, is: 0, from: 50s, to: 119s}
  - {count_of: allocation placed, is: 1, from: 120s}
  - {visitor: app, fails_for: 0s..3s}
require: [a visitor was served by an instance whose agent was stopped]
