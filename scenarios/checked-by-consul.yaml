# Deployments and drains wait for Consul checks, even while agents restart and Consul is down.
name: checked-by-consul
about: >
  A new version must not replace a healthy one if it does not listen on its port, or if its check passes for less than
  min_healthy_time.
include: parts/checked.yaml
timeline:
  - {at: 58s, operator: job run -var provider=consul jobs/checked.nomad, exit: 0}
  - {at: 100s, operator: job run -var provider=consul -var image=shop/api:slow jobs/checked.nomad, exit: 0}
  - {at: 200s, operator: job run -var provider=consul -var image=shop/api:deaf jobs/checked.nomad, exit: 1, says: rolling back}
  - {at: 360s, operator: job run -var provider=consul -var image=shop/api:brief jobs/checked.nomad, exit: 1, says: rolling back}
