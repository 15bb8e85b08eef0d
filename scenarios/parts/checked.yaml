# Included by other scenarios: the images of jobs/checked.nomad, and the faults during its deployments and drains.
cluster: {servers: 1, clients: 3, consul: true}
tasks:
  image shop/api:slow: {healthy_after: 8s..15s}
  image shop/api:deaf: {never_healthy: true}
  image shop/api:brief: {turns_unhealthy: 100%, unhealthy_after: 2s..3s}
timeline:
  # These faults occur while the slow version is being deployed.
  - {at: 105s..120s, chance: 50%, consul_away: clients, for: 1s..10s}
  - {at: 105s..125s, chance: 50%, restart: clients}
  # While the failing version is being deployed, the agents restart before Consul recovers.
  - {at: 205s..210s, consul_away: clients, for: 20s..30s}
  - {at: 211s..215s, chance: 70%, restart: clients}
  - {at: 480s, drain: 2 random clients, deadline: 3m, for: 100s}
  - {at: 482s..495s, chance: 50%, restart: clients}
  - {at: 485s..500s, chance: 50%, consul_away: clients, for: 1s..10s}
  - {at: 590s, operator: job inspect checked, says: shop/api:slow}
until: 591s
expect:
  - {job: checked, running: 2}
