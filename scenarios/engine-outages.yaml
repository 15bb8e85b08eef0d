# A container engine with live restore is away twice for less than five minutes, and then for longer. Only the last outage loses the task.
name: engine-outages
about: Each outage has its own five minutes. The agent also reports a mount without a source.
cluster: {servers: 1, clients: 1, machine: {live_restore: true}, config: {min_heartbeat_ttl: 2m}}
files:
  app.nomad: |
    job "app" {
      group "app" {
        restart { delay = "1s" }
        task "app" {
          driver = "docker"
          config {
            image   = "shop/app:1"
            volumes = ["local/missing.conf:/etc/app.conf", "local:/srv"]
          }
        }
      }
    }
images: {"*": {present: true}}
timeline:
  - {at: 22s, run: app.nomad}
  - at: 29s
    operator: &events "job allocs -t '{{range .}}{{with .TaskStates.app}}{{.Restarts}} restarts{{range .Events}}, {{.DisplayMessage}}{{end}}{{end}}{{end}}' app"
    says: The source "local/missing.conf" of a mount does not exist
  - {at: 30s..35s, engine_restart: client-1, for: 20s}
  - {at: 100s..110s, engine_restart: client-1, for: 280s}
  - at: 200s
    operator: &healthy "node status -self -t 'healthy: {{.Drivers.docker.Healthy}}'"
    on: client-1
    says: "healthy: false"
  - {at: 410s, operator: *healthy, on: client-1, says: "healthy: true"}
  - {at: 410s, operator: *events, says: [0 restarts, Waiting for the container engine to respond]}
  - {at: 420s..425s, engine_restart: client-1, for: 320s}
  - {at: 715s, operator: *events, says: 0 restarts}
  - {at: 735s, operator: *events, says: [1 restarts, could not be reached]}
until: 770s
expect:
  - {always: tasks running = 1, from: 28s, to: 735s}
  - {always: tasks running <= 1}
  - {job: app, running: 1}
  - {count_of: allocation placed, is: 1}
require: [a container started]
