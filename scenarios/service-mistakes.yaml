# Failing tasks name services, ports and variables wrongly, on a node with short names. The diagnosis must name each mistake.
name: service-mistakes
about: >
  The servers test the services that a failing task's env, args and templates name, as docs/operating/problems.md says. A caller
  that names its service correctly gets no such finding. A registration warns of settings that are valid but rarely meant.
cluster:
  servers: 1
  clients: 1
  shape: single
  machine: {docker: true, networks: true}
  config: {client: {dns: {enabled: true}, private_services: {enabled: true}}}
images:
  "*": {present: true}
tasks:
  "calls-*": {runs: 100ms, exit_code: 1}
  unpublished: {never_healthy: true}
files:
  offers.nomad: |
    variables {
      name    = "db"
      static  = 0
      to      = 5432
      publish = true
    }
    job "offers" {
      update { max_parallel = 0 }
      group "app" {
        network {
          port "main" {
            static = var.static
            to     = var.to
          }
        }
        service {
          name     = var.name
          provider = "nomad"
          port     = "main"
          dynamic "check" {
            for_each = var.publish ? [] : [1]
            content {
              type     = "tcp"
              interval = "5s"
              timeout  = "1s"
            }
          }
        }
        task "app" {
          driver = "docker"
          config {
            image = "example/app:1"
            ports = var.publish ? ["main"] : []
          }
        }
      }
    }
  calls.nomad: |
    variables {
      url  = ""
      file = "local/settings"
      text = "nothing"
    }
    job "calls" {
      update { max_parallel = 0 }
      group "app" {
        restart { attempts = 0 }
        reschedule { delay = "10m" }
        task "app" {
          driver = "docker"
          config { image = "example/app:1" }
          env { URL = var.url }
          template {
            data        = var.text
            destination = var.file
          }
        }
      }
    }
timeline:
  - {at: 14s, run: offers.nomad, id: db}
  - {at: 14s, run: offers.nomad, id: cache, vars: {name: cache, static: 6379, to: 6379}}
  - {at: 14s, run: offers.nomad, id: unpublished, vars: {name: unpublished, publish: false}}
  - {at: 17s, run: calls.nomad, id: calls-right, vars: {url: "sql://db:5432/shop"}}
  - {at: 17s, run: calls.nomad, id: calls-port, vars: {url: "sql://ada@db:5433/shop"}}
  - {at: 17s, run: calls.nomad, id: calls-typo, vars: {url: "bd:5432"}}
  - {at: 17s, run: calls.nomad, id: calls-dynamic, vars: {url: "db.service.nomad:5432"}}
  - {at: 17s, run: calls.nomad, id: calls-static, vars: {url: "cache.service.nomad:6380"}}
  - {at: 17s, run: calls.nomad, id: calls-sick, vars: {text: '{{ range nomadService "unpublished" }}{{ .Port }}{{ end }}'}}
  - {at: 17s, run: calls.nomad, id: calls-loopback, vars: {url: "http://localhost:80"}}
  - {at: 17s, run: calls.nomad, id: calls-file, vars: {file: secrets/app.env, text: WORD=a}}
  - {at: 17s, run: calls.nomad, id: calls-shell, vars: {url: "${PASSWORD}"}}
  - {at: 22s, operator: job status calls-right, says: exited with code 1, omits: [It names, It uses, It finds]}
  - {at: 22s, operator: job status calls-port, says: 'It names port 5433 of the service "db", which is on port 5432'}
  - {at: 22s, operator: job status calls-typo, says: no service of that name runs}
  - {at: 22s, operator: job status calls-dynamic, says: that has a dynamic port}
  - {at: 22s, operator: job status calls-static, says: which is on port 6379}
  - {at: 22s, operator: job status calls-sick, says: of which no instance is serving}
  - {at: 22s, operator: job status calls-loopback, says: only the task's own container}
  - {at: 22s, operator: job status calls-file, says: 'sets WORD, but only in a file'}
  - {at: 22s, operator: job status calls-shell, says: which the job does not define}
  - {at: 22s, operator: job plan -var static=80 offers.nomad, exit: 1, says: ['Job "db" also has a service "db"', is private to the cluster]}
  - {at: 82s, operator: job status unpublished, says: 'No container publishes the port "main"'}
until: 83s
converges: false
require: [an allocation failed]
