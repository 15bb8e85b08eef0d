# TLS for RPC is turned on and off again in a running cluster, by reloads in any order.
name: tls-by-reload
about: >
  With rpc_upgrade_mode between the two states, agents with and without TLS understand each other. No leader is deposed, no
  node goes down, and requests are forwarded throughout.
cluster: {servers: 3, clients: 1}
timeline:
  - {at: 21s, run: jobs/hello.nomad}
  - {every: 1s, from: 22s, on: client-1, operator: var put -force app/word word=one, exit: 0}
  - &both
    at: 23s..27s
    reload: server-1
    config:
      tls:
        rpc: true
        rpc_upgrade_mode: true
        verify_server_hostname: true
        ca_file: /nonexistent/ca.pem  # simulated connections need no files
        cert_file: /nonexistent/agent.pem
        key_file: /nonexistent/agent-key.pem
  - {<<: *both, reload: server-2 + server-3}
  - {<<: *both, reload: client-1}
  - &only {at: 32s..36s, reload: server-1 + client-1, config: {tls: {rpc_upgrade_mode: false}}}
  - {<<: *only, reload: server-2 + server-3}
  - {<<: *both, at: 42s, reload: servers + clients}
  - &none {at: 44s..48s, reload: server-1 + client-1, config: {tls: {rpc: false, rpc_upgrade_mode: false, verify_server_hostname: false}}}
  - {<<: *none, reload: server-2 + server-3}
until: 55s
expect:
  - {count_of: leader elected, is: 0, from: 20s}
  - {never: node down}
  - {job: hello, running: 1}
  - {logs: configuration reloaded}
