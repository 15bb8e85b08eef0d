# A server of a managed cluster returns without its state, and at a new address.
name: managed-emptied-and-moved
about: >
  It has a new Raft ID, so gossip cannot tell that it has moved. It must get its name as soon as the former holder has
  failed, and vote within a minute.
cluster: {servers: 3, clients: 3, shape: combined, managed: 1000h}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 3}
  - {at: 40s, remove_data: server-2, server_only: true}
  - {at: 40s, new_address: server-2}
until: 50s
settle: 10m
