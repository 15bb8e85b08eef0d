# The setup of a network fails briefly for one group and for minutes for another, and the agent restarts.
name: group-networks
about: A network is tried three times before its allocation fails. Settings that a dns block omits come from the host.
cluster: {servers: 1, clients: 1}
files:
  app.nomad: |
    job "app" {
      group "app" {
        restart { attempts = 0 }
        reschedule {
          attempts  = 0
          unlimited = false
        }
        network {
          mode = "bridge"
          port "http" { to = 80 }
          dns {
            servers = ["10.0.0.1", "10.0.0.2"]
            options = ["ndots:${NOMAD_ALLOC_INDEX}"]
          }
        }
        task "app" {
          driver = "exec"
          config { command = "/usr/bin/app" }
          template {
            data        = "{{ env \"NOMAD_ALLOC_ADDR_http\" }} {{ env \"NOMAD_ALLOC_INTERFACE_http\" }}"
            destination = "local/address"
          }
        }
      }
    }
timeline:
  - {at: 22s, trouble: cni, fails: 100%, for: 500ms}
  - {at: 22s, run: app.nomad, id: retried}
  - {at: 32s, operator: alloc fs -job retried app/resolv.conf, says: "search test\nnameserver 10.0.0.1\nnameserver 10.0.0.2\noptions ndots:0\n"}
  - {at: 32s, operator: &address alloc fs -job retried app/local/address, matches: '(172\.26\.[\d.]+:80 eth0)', keep: ADDRESS}
  - {at: 33s..35s, restart: client-1}
  - {at: 42s, operator: *address, says: "${ADDRESS}"}
  - {at: 43s, trouble: namespaces, fails: 100%, for: 400s}
  - {at: 43s, run: app.nomad, id: hopeless}
  - {at: 440s, operator: job allocs -json hopeless, says: failed to configure networking}
until: 441s
converges: false
expect:
  - {always: job retried running = 1, from: 31s}
  - {count_of: allocation failed, is: 1}
require: [a task started in a network of its own]
