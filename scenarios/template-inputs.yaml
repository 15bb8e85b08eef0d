# Keys are changed, deleted and recreated while tasks run, so one template temporarily has no input.
name: template-inputs
about: >
  A deleted key keeps its last value, and holds up neither its own template nor another one. Each change is written, and
  restarts or signals its task once.
cluster: {servers: 1, clients: 2, consul: true}
consul_keys: {shop/colour: red, shop/banner: sale, shop/pointer: shop/colour}
timeline:
  - {at: 6s, run: jobs/followers.nomad}
  - {at: 30s, consul_key: shop/banner, deleted: true}
  - {at: 45s, consul_key: shop/pointer, value: shop/never}
  - {at: 60s, consul_key: shop/colour, value: green}
  - {at: 150s, operator: alloc fs -job followers signalled/local/proxy.conf, says: green sale none}
  - {at: 150s, operator: alloc fs -job followers signalled/local/pointed, says: red}
  - {at: 155s, consul_key: shop/banner, value: back}
  - {at: 160s, consul_key: shop/never, value: at last}
  - {every: 1s..8s, from: 165s, to: 200s, consul_key: shop/colour}
  - {at: 230s, operator: alloc fs -job followers signalled/local/pointed, says: at last}
  # The value is restored within the five-second wait, so the task sees no change.
  - {at: 250s, consul_key: shop/banner, value: brief}
  - {at: 253s, consul_key: shop/banner, value: back}
until: 5m
expect:
  - {job: followers, running: 2}
  - {never: allocation failed}
require: [a template kept the value of a deleted key, a template's change was acted on]
