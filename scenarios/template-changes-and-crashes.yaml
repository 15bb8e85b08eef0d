# Agents crash between writing a template and applying its change_mode, while Consul goes down and recovers.
name: template-changes-and-crashes
about: >
  nomad#24140: a file changed, but an agent restart lost the pending change_mode action, so the task kept the old value.
  nomad#20618: a template that contained the time was re-rendered endlessly.
cluster: {servers: 1, clients: 2, consul: true}
consul_keys: {shop/colour: red, shop/banner: sale, shop/pointer: shop/colour}
timeline:
  - {at: 6s, run: jobs/followers.nomad}
  - {every: 5s..20s, from: 20s, to: 70s, consul_key: shop/colour}
  - {every: 5s..15s, from: 20s, to: 70s, crash: 1 random client, for: 200ms..3s}
  - {every: 15s..30s, from: 20s, to: 60s, consul_away: 1 random client, for: 1s..8s}
  - {at: 110s, consul_key: shop/colour}
  - {at: 118s, crash: clients, for: 1s}
until: 4m
expect:
  - {job: followers, running: 2}
  - {never: allocation failed}
require: [an agent restarted before it acted on a template's change, a template's change was acted on]
