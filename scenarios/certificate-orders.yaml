# An order for a certificate fails, and is repeated after a restart of the server and after a change of the settings.
name: certificate-orders
about: >
  The CA limits failed orders, so the next one waits a minute, whoever leads, and comes from another machine. New settings end
  that wait. Stopped and purged jobs keep their names for 30 days. The operator writes lego's results here.
cluster: {servers: 1, clients: 2, config: {job_gc_threshold: 1000h}}
timeline:
  - {at: 30s, run: jobs/site.nomad, count: 1}
  - {at: 22s, operator: ingress enable -detach -email ops@example.test -host-network default -acme-directory https://ca.example.test/dir}
  - &order
    at: 40s
    operator: operator api /v1/var/orders/shop_example_test?namespace=nomad-ingress
    says: '"attempts":"1"'
    matches: '"alloc":"([^"]+)"'
    keep: first
  - {at: 41s, operator: var put -namespace nomad-ingress results/shop_example_test log=cmVmdXNlZA==}  # "refused"
  - {at: 42s, operator: var list -namespace nomad-ingress, omits: results/}
  - {at: 43s, run: jobs/site.nomad, id: wiki, count: 1, vars: {host: wiki.example.test}}
  - {at: 48s, stop: wiki}
  - {at: 49s, operator: var put -namespace nomad-ingress results/wiki_example_test log=cmVmdXNlZA==}
  - {at: 50s..80s, restart: server-1}
  - {<<: *order, at: 99s, says: ['"attempts":"1"', '"alloc":""', "lego: refused"], matches: [], keep: unused}
  - {<<: *order, at: 104s, says: '"attempts":"2"', omits: "${first}", keep: second}
  - {at: 105s, operator: "alloc stop -detach -namespace nomad-ingress ${second}"}
  - {<<: *order, at: 106500ms, says: did not finish the order, matches: [], keep: unused}
  - {at: 107s, operator: ingress enable -detach -email new@example.test -host-network default -acme-directory https://ca.example.test/dir}
  - {<<: *order, at: 120s}
  - {at: 121s, stop: site, purge: true}
  - {at: 126s, clock: servers + clients, step: 719h}
  - {at: 131s, operator: var list -namespace nomad-ingress, says: [hosts/shop, hosts/wiki]}
  - {at: 132s, clock: servers + clients, step: 2h}
  - {at: 133s, restart: server-1}
  - {at: 142s, operator: var list -namespace nomad-ingress, says: hosts/wiki, omits: shop_}
until: 143s
require: [a server restarted]
