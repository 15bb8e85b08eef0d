# Included by other scenarios: a small site on three machines with default timers, and its visitors. It is up by 45s.
cluster:
  servers: 3
  clients: 3
  shape: combined
  config: {client: {dns: {enabled: true}}}
timeline:
  - {at: 18s, run: ../jobs/site-web.nomad}
  - {at: 18s, run: ../jobs/site-db.nomad}
  - {at: 28s, run: ../jobs/site-balancer.nomad}
  - {at: 28s, run: ../jobs/site-balancer.nomad, id: restarting, vars: {change_mode: restart}}
  - {at: 28s, run: ../jobs/site-app.nomad}
tasks:
  restarting: {starts_in: 300ms..1s}
visitors:
  browser: {service: web, via: balancer, job: balancer}
  restarted: {service: web, via: balancer, job: restarting}
  web-name: {service: web, via: dns, job: app, every: 500ms}
  db-name: {service: db, via: dns, job: app, every: 500ms}
  db-file: {service: db, via: template, job: app}
settle: 8m
