# Consul checks fail, flap and recover. The servers must learn of it, and a drain must spare the instances that serve.
name: serving-in-consul
about: >
  Consul runs these checks, so the client must keep reading their results after the deployment has ended.
include: parts/serving.yaml
timeline:
  - {at: 15s, operator: job run -detach -var provider=consul jobs/serving.nomad, exit: 0}
  - {at: 240s..250s, chance: 50%, consul_away: clients, for: 1s..5s}
require: [an instance was unlisted before its stop signal]
