# A job file runs unchanged on named machines, with its files, variables, secrets and keys, while machines reboot.
about: >
  The job is pinned by host name and address, reads files beside it, and needs a variable file, a namespace, a Nomad
  variable, a Consul key and both versions of Vault's KV store.
cluster:
  consul: true
  vault: true
  servers: [{name: [s1.example.com, s2.example.com, s3.example.com]}]
  clients:
    - name: storage.example.com
      machine:
        memory_mb: 4194304
        cores: 384
        cpu_mhz: 998400
        disk_mb: 500000000
        attributes: {unique.network.ip-address: 10.0.0.2, driver.docker.version: 27.1.0}
    - {name: "web*.example.com", count: 2}
namespaces: [shop]
variables:
  nomad/jobs/store@shop: {greeting: hello}
consul_keys: {store/color: blue}
vault_secrets:
  secret/store: {password: second}
  legacy/store: {password: first}
vault_kv_versions: {legacy: 1}
timeline:
  - {at: 8s, run: store/store.nomad, var_files: store/production.vars, vars: {memory: 2000000}}
  - at: 50s
    operator: alloc fs -namespace shop -job store app/local/settings
    says: hello blue first second second listen 80 limits.conf,server.conf
  - {at: 60s..70s, reboot: storage.example.com + web2.example.com}
  - {at: 60s..70s, crash: s2.example.com.global, for: 5s}
until: 2m
expect:
  - {at_the_end: tasks running = 1}
  - {count_of: agent storage.example.com started, is: 2}
require: [a template was written, a server restarted]
