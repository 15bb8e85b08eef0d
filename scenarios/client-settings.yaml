# A client's settings limit its resources, drivers, users and ports, also after a reload and a restart.
name: client-settings
about: The node registers what its configuration says instead of what it detects, and starts as ineligible only once.
cluster:
  servers: 1
  clients: 1
  machine: {cores: 8, cpu_mhz: 16000}
  config:
    client:
      cpu_total_compute: 8000
      memory_total_mb: 3000
      disk_free_mb: 5000
      reservable_cores: 2-5
      reserved: {cpu: 1, cores: "0-1", memory: 200, disk: 300}
      min_dynamic_port: 25000
      max_dynamic_port: 25000
      max_kill_timeout: 3s
      node_max_allocs: 2
      default_ineligible: true
      disable_remote_exec: true
      options: {driver.denylist: "java, qemu", user.denylist: guest}
files:
  app.nomad: |
    job "app" {
      group "app" {
        network {
          port "http" {}
        }
        task "app" {
          driver       = "raw_exec"
          user         = "guest"
          kill_timeout = "2m"
          kill_signal  = "SIGINT"
          config { command = "/usr/bin/app" }
          identity {
            env  = true
            file = true
          }
          identity {
            name     = "aws"
            aud      = ["aws"]
            file     = true
            filepath = "local/aws.token"
          }
          template {
            destination = "local/view"
            data        = <<-EOT
              port={{ env "NOMAD_PORT_http" }} same={{ eq (env "NOMAD_TOKEN") (file "secrets/nomad_token") }} hidden={{ env "NOMAD_TOKEN_aws" }};
              parts={{ file "local/aws.token" | split "." | len }};
            EOT
          }
        }
      }
    }
  guest.nomad: |
    job "guest" {
      type = "batch"
      reschedule { attempts = 0 }
      group "guest" {
        task "guest" {
          driver = "exec"
          user   = "guest"
          config { command = "/usr/bin/app" }
        }
      }
    }
tasks:
  app: {ignores_signals: true}
timeline:
  - &node
    at: 22s
    operator: >-
      node status -self -t '{{.SchedulingEligibility}} {{.NodeMaxAllocs}}{{range $name, $_ := .Drivers}} {{$name}}{{end}}
      has {{with .NodeResources}}{{.Cpu.CpuShares}} {{.Cpu.ReservableCpuCores}} {{.Memory.MemoryMB}} {{.Disk.DiskMB}}{{end}}
      keeps {{with .ReservedResources}}{{.Cpu.CpuShares}} {{.Memory.MemoryMB}} {{.Disk.DiskMB}}{{end}}
      uses {{index .Attributes "cpu.usablecompute"}}'
    on: client-1
    says: ineligible 2 docker exec raw_exec has 8000 [2 3 4 5] 3000 5000 keeps 2000 200 300 uses 6000
  - {at: 23s, operator: node eligibility -self -enable, on: client-1}
  - {at: 24s, run: app.nomad}
  - {at: 24s, run: guest.nomad}
  - {at: 29s, operator: alloc fs -job app app/local/view, says: [port=25000 same=true hidden=;, parts=3;]}
  - {at: 29s, operator: alloc exec -job app true, exit: 1}
  - {at: 29s, operator: job allocs -json guest, says: is disallowed}
  - {at: 30s..32s, reload: client-1}
  - &again {<<: *node, at: 40s, says: "eligible 2 docker exec raw_exec has 8000 [2 3 4 5] 3000 5000 keeps 2000 200 300 uses 6000", omits: ineligible}
  - {at: 41s..43s, restart: client-1}
  - {<<: *again, at: 50s}
  - {at: 51s, stop: app}
until: 57s
converges: false
expect:
  - {always: tasks running = 1, from: 28s, to: 53500ms}
  - {always: tasks running = 0, from: 55500ms}
require: [a restarted client looked for its tasks]
