# Two namespaces ask for one host name, while its owner is updated, purged and drained, and machines fail.
name: host-names
about: >
  The name must stay with the namespace that had it first, and its route must follow that namespace's serving instances
  under every leader (HOSTNAME).
cluster: {servers: 3, clients: 3}
timeline:
  - {at: 10s, operator: namespace apply other, exit: 0}
  - {at: 12s, run: jobs/site.nomad, namespace: other, vars: {host: wiki.example.test}}
  - {at: 15s, run: jobs/site.nomad}
  - {at: 20s..40s, run: jobs/site.nomad, namespace: other}
  - {at: 18s..35s, operator: ingress enable -detach -email ops@example.test -host-network default -acme-directory https://ca.example.test/dir, exit: 0}
  - {at: 60s, run: jobs/site.nomad, env: {RELEASE: "2"}}
  - {at: 90s, stop: site, purge: true}
  - {at: 125s, run: jobs/site.nomad}
  - {at: 140s, fail_checks: site, for: 40s}
  - {at: 185s, drain: 1 random client, for: 30s}
  - {at: 290s, operator: ingress status, says: "shop.example.test  default    2"}
  - {at: 292s, operator: operator problems, exit: 2, says: shop.example.test belongs to the namespace "default"}
nemeses:
  - {rate: 1/m, crash: leader, for: 1s..10s, from: 50s, to: 220s}
  - {rate: 1/m, power_loss: 1 random client, for: 5s..40s, from: 50s, to: 200s}
until: 300s
