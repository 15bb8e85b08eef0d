# Deployments and drains wait for checks of the provider nomad, also while agents restart and Consul is away.
name: checked-by-nomad
about: >
  A version that listens on nothing must not replace a healthy one, nor one whose check passes for less than min_healthy_time.
include: parts/checked.yaml
timeline:
  - {at: 58s, operator: job run -var provider=nomad jobs/checked.nomad, exit: 0}
  - {at: 100s, operator: job run -var provider=nomad -var image=shop/api:slow jobs/checked.nomad, exit: 0}
  - {at: 200s, operator: job run -var provider=nomad -var image=shop/api:deaf jobs/checked.nomad, exit: 1, says: rolling back}
  - {at: 360s, operator: job run -var provider=nomad -var image=shop/api:brief jobs/checked.nomad, exit: 1, says: rolling back}
