# A server of a managed cluster is emptied and off, while all others move and the gossip key is replaced.
name: managed-all-moved
about: >
  It returns with dead addresses and an old key. Only the leader's hint to its client can lead it back.
cluster: {servers: 5, clients: 5, shape: combined, managed: 1000h}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 20s, remove_data: server-5, server_only: true, for: 100s}
  - {at: 60s, cluster_leave: server-4}
  - {at: 80s, new_address: server-1}
  - {at: 90s, new_address: server-2}
  - {at: 100s, new_address: server-3}
until: 130s
settle: 10m
