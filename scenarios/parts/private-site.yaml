# Included by other scenarios: three machines with private_services, and callers of short names. It is up by 45s.
cluster:
  servers: 3
  clients: 3
  shape: combined
  config: {client: {dns: {enabled: true}, private_services: {enabled: true}}}
timeline:
  - {at: 18s, run: ../jobs/private-api.nomad}
  - {at: 18s, run: ../jobs/site-db.nomad}
  - {at: 28s, run: ../jobs/private-caller.nomad}
visitors:
  api: {service: api, via: name, job: caller}
  # The machines learn of the first instance some milliseconds apart, so the first success is too early to count from.
  own: {service: api, via: name, job: api, from: 28s}
  db: {service: db, via: name, job: api}
settle: 8m
