# Updates of a service wait for a migration, and are reverted, replaced and let through. Children outlive their purged parent.
name: waiting-versions
about: >
  A version whose dependencies were once met comes back without a wait, and one that never started does not. A dependency that is
  scaled to zero is not running. Waiting children can be cancelled even after their parent was purged.
cluster: {servers: 1, clients: 1}
files:
  shop.nomad: |
    variable "release" {}
    job "shop" {
      meta { release = var.release }
      dependency {
        job {
          name  = "migrate"
          match = ["release"]
        }
      }
      update { min_healthy_time = "4s" }
      task "shop" {
        driver = "raw_exec"
        config { command = "/bin/shop" }
      }
    }
  migrate.nomad: |
    variable "release" {}
    job "migrate" {
      type = "batch"
      meta { release = var.release }
      task "migrate" {
        driver = "raw_exec"
        config { command = "/bin/migrate" }
      }
    }
  resize.nomad: |
    job "resize" {
      type = "batch"
      parameterized {}
      dependency {
        job {
          name   = "hello"
          status = "jobRunning"
        }
      }
      task "resize" {
        driver = "raw_exec"
        config { command = "/bin/resize" }
      }
    }
tasks: {migrate: {runs: 100ms}, resize: {runs: 100ms}}
timeline:
  - {at: 21s, run: migrate.nomad, vars: {release: one}}
  - {at: 21s, run: shop.nomad, vars: {release: one}}
  # Version 0 is replaced before it is stable.
  - {at: 22s, run: migrate.nomad, vars: {release: two}}
  - {at: 23s, run: shop.nomad, vars: {release: two}}
  - {at: 30s, run: shop.nomad, vars: {release: three}}
  - &status {at: 31s, operator: job status shop, says: "The update is version 2, and the current version is 1"}
  - {at: 32s, operator: job redeploy -detach shop, exit: 1}
  - {at: 33s, operator: system gc}
  - {at: 34s, operator: job revert -detach shop 0}
  - &release {at: 35s, operator: "job inspect -t '{{.Meta.release}} {{.Version}}' shop", says: one 3}
  - {at: 35s, operator: job history shop, says: never started}
  - {at: 41s, operator: job revert -detach shop 2}
  - {at: 42s..44s, restart: server-1}
  - {<<: *release, at: 50s}
  - {at: 51s, run: migrate.nomad, vars: {release: three}}
  - {<<: *release, at: 62s, says: three 4}

  - {at: 21s, run: jobs/hello.nomad, count: 0}
  - {at: 21s, run: resize.nomad}
  - {at: 22s, operator: job dispatch -detach resize, matches: 'Job ID += (\S+)', keep: cancelled}
  - {at: 23s, operator: "job status ${cancelled}", says: is scaled to zero}
  - {at: 24s, stop: resize, purge: true}
  - {at: 25s, operator: job stop -detach -cancel-waiting resize}
  - {at: 26s, operator: "job status -short ${cancelled}", matches: 'Status += dead'}
  - {at: 27s, run: resize.nomad}
  - {at: 28s, operator: job dispatch -detach resize, matches: 'Job ID += (\S+)', keep: started}
  - {at: 29s, run: jobs/hello.nomad, count: 1}
  - {at: 32s, operator: "operator api /v1/job/resize/runs", matches: '${started}[^}]*succeeded'}
until: 63s
expect:
  - {job: shop, running: 1}
require: [an allocation completed]
