# Consul repeatedly loses its state, and clients restart while they register their checks.
name: consul-forgets-checks
about: >
  Consul shows a check as critical until its first run. If that counted as a failure, a drain would stop a working
  instance without regard to the others.
cluster: {servers: 1, clients: 3, consul: true}
timeline:
  - {at: 15s, operator: job run -detach -var provider=consul -var interval=6s jobs/serving.nomad, exit: 0}
  - {at: 50s, fail_checks: front}
  - {at: 65s, drain: 1 random client}
  - {every: 20s, from: 70s, to: 150s, consul_away: clients, for: 2s}
  - {every: 20s, from: 75s, to: 155s, chance: 50%, restart: 1 random client}
until: 180s
expect:
  - {always: job front serving >= 2, from: 45s}
