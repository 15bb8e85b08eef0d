# Jobs share images: one leaves during a pull, a pull times out, and unused images are removed after their delay.
name: shared-images
about: >
  A pull goes on while any task waits for it. An image stays while a task uses it, also across a restart of the agent.
cluster:
  servers: 1
  clients: 1
  config: {plugin: {docker: {config: {gc: {image_delay: 20s}}}}}
files:
  app.nomad: |
    variable "image" { default = "shop/app:1" }
    variable "timeout" { default = "5m" }
    variable "force" { default = false }
    job "app" {
      group "app" {
        restart { attempts = 0 }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        task "app" {
          driver = "docker"
          config {
            image              = var.image
            image_pull_timeout = var.timeout
            force_pull         = var.force
          }
        }
      }
    }
images:
  shop/app:*: {pulls_in: 10s}
  shop/checked:1: {pulls_in: 1s, health_check: true}
  shop/old:1: {present: true}
  shop/gone:1: {missing: true}
tasks:
  image shop/old:1: {stops_in: 4500ms}
  sick: {turns_unhealthy: 100%, unhealthy_after: 20s}
timeline:
  - {at: 22s, run: app.nomad, id: first}
  - {at: 24s, run: app.nomad, id: second}
  - {at: 25s, run: app.nomad, id: third}
  - {at: 26s..28s, stop: first}
  - {at: 28s..30s, stop: third}
  # Two replacements pull early while their predecessors stop. One is stopped, and the other still needs the pull.
  - {at: 22s, run: app.nomad, id: next, vars: {image: "shop/old:1"}}
  - {at: 22s, run: app.nomad, id: leaver, vars: {image: "shop/old:1"}}
  - {at: 28s, run: app.nomad, id: next, vars: {image: "shop/app:2"}}
  - {at: 28s..29s, run: app.nomad, id: leaver, vars: {image: "shop/app:2"}}
  - {at: 30s..31s, stop: leaver}
  - {at: 22s, run: app.nomad, id: hasty, vars: {image: "shop/app:3", timeout: 5s}}
  - {at: 22s, run: app.nomad, id: gone, vars: {image: "shop/gone:1"}}
  - {at: 22s, run: app.nomad, id: sick, vars: {image: "shop/checked:1"}}
  - {at: 42s, run: app.nomad, id: fourth}
  - {at: 42s, run: app.nomad, id: forced, vars: {force: "true"}}
  - {at: 57s..60s, restart: client-1}
  # One of three users leaves the first image, and the only user leaves the second.
  - {at: 64s, stop: second}
  - {at: 64s, stop: next}
  - {at: 77s, run: app.nomad, id: in-time, vars: {image: "shop/app:2"}}
  - {at: 82s, stop: in-time}
  - {at: 92s, run: app.nomad, id: again, vars: {image: "shop/app:2"}}
  - {at: 97s, stop: again}
  - {at: 97s, run: app.nomad, id: fifth}
  - {at: 98s, stop: fourth}
  - {at: 98s, stop: forced}
  - {at: 102s, stop: fifth}
  - {at: 132s, run: app.nomad, id: too-late, vars: {image: "shop/app:2"}}
  - {at: 132s, run: app.nomad, id: sixth}
  - at: 147s
    operator: >-
      alloc status -t '{{range .}}{{.JobID}}:{{range .TaskStates.app.Events}}{{if eq .Type "Driver" "Driver Failure" "Started"}}
      {{.DisplayMessage}},{{end}}{{end}} {{end}}'
    says:
      - "second: Downloading image, Task started"
      - "hasty: Downloading image, Failed to pull `shop/app:3`: context deadline exceeded"
      - "gone: Downloading image, Failed to pull"
      - "fourth: Task started"
      - "forced: Downloading image, Task started"
      - "in-time: Task started"
      - "again: Task started"
      - "fifth: Task started"
      - "too-late: Downloading image, Task started"
      - "sixth: Downloading image, Task started"
      - "The image's health check fails"
until: 148s
converges: false
expect:
  - {always: job second running = 1, from: 34s, to: 63s}
  - {always: job next running = 1, from: 40s, to: 63s}
  - {always: job sick running = 1, from: 27s}
  - {count_of: allocation failed, is: 2}
  - {job: hasty, running: 0}
  - {job: gone, running: 0}
require: [a container started]
