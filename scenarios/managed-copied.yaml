# The disk of a managed cluster's member is copied while the original is off, so only the machine ID tells them apart.
name: managed-copied
about: >
  The copy must not start, and the original must return.
cluster: {servers: 1, clients: 3, shape: combined, managed: 1000h}
timeline:
  - {at: 8s, power_loss: client-2, for: 15s}
  - {at: 10s, clone: client-2, onto: client-3}
until: 30s
settle: 10m
require:
  - a copied disk was refused for its machine ID
