# The second day of a managed cluster: machines move, are copied and replaced, and the cluster is restored and recovered.
name: generated-managed
about: >
  The first three servers and the two spares are also clients. No machine that has met a newer generation may obey an
  older one, and every member that can reach a server must return within a minute.
cluster: {servers: 1..3, spares: 2, clients: 7, shape: combined, managed: 1000h}
timeline:
  - {every: 20s..60s, from: 8s, run: jobs/fleet.nomad, count: 2..5}
  # All servers are lost, one or two are restored, and the old ones return.
  - {at: 60s, chance: 40%, power_loss: servers, for: 20s..60s}
  - {at: 62s..75s, chance: 50%, cluster_restore: down}
  - {at: 62s..75s, chance: 40%, cluster_restore: down, reinstalled: true}
  - {at: 62s..75s, chance: 40%, cluster_restore: spares}
  - {at: 62s..75s, chance: 30%, cluster_recover: down}
  # A server moves while the leader is away.
  - {at: 40s, chance: 50%, new_address: 1 random follower}
  - {at: 40s, chance: 50%, crash: leader, for: 5s..15s}
  # A disk is copied while its machine is off.
  - {at: 110s, chance: 60%, power_loss: client-7, for: 10s..40s}
  - {at: 111s, chance: 40%, clone: client-7, onto: client-6}
  - {at: 115s, chance: 30%, clone: client-7, onto: client-6, same_machine_id: true}
  # The old leader goes on behind a partition.
  - {at: 150s, chance: 40%, partition: 1 random follower + 1..2 random clients | rest, for: 30s..60s}
  - {every: 3s, from: 155s, to: 170s, chance: 50%, cluster_recover: 1 random server}
  - {every: 3s, from: 155s, to: 170s, chance: 30%, cluster_restore: 1 random server}
nemeses:
  - {rate: 1/m, join: spares, from: 20s, budget: 1}
  - {rate: 1/m, cluster_leave: 1 random server, for: 0s..40s, from: 20s}
  - {rate: 1.5/m, new_address: 1 random server, from: 20s}
  - {rate: 1/m, new_address: 1 random client, from: 20s}
  - {rate: 1/m, remove_data: 1 random server, server_only: true, from: 20s}
  - {rate: 0.5/m, remove_data: 1 random client, from: 20s}
  - {rate: 1/m, backup: 1 random server, moves: true, for: 5s..60s, from: 20s}
  - {rate: 0.5/m, backup: 1 random client, for: 5s..60s, from: 20s}
  - {rate: 1/m, clone: 1 random server, onto: spares, from: 20s}
  - {rate: 1/m, clone: 1 random server, onto: spares, same_machine_id: true, from: 20s}
  - {rate: 1/m, clone: 1 random client, onto: 1 random client, same_machine_id: true, from: 20s}
  - {rate: 1/m, cluster_restore: spares, new_cluster: true, for: 10s..60s, from: 20s}
  - {rate: 2/m, restart: 1 random client, for: 0s..10s, from: 20s}
  - {rate: 1/m, power_loss: 1 random client, for: 1s..60s, from: 20s}
  - {rate: 1/m, partition: 1 random client | rest, for: 1s..30s, from: 20s}
swarm:
  nemeses: 35%
until: 4m
settle: 10m
require:
  - a server joined with a token
  - a server was removed from a managed cluster
  - a removed server ran while the gossip key was replaced
  - a server voted at a new address
  - a machine outlived all server addresses of its join
  - a cluster was restored from a backup
  - a cluster was recovered from a survivor
  - a recovery was refused because of a leader
  - a server met a newer generation
  - a server met a rival generation
  - a client went over to a newer generation
  - a superseded server rejoined
  - a drill ran beside production
  - a copied disk was refused for its machine ID
  - a copied disk ran beside its original
