# One machine of a site dies: the leader, a follower or a mere client. Visitors are not sent there for long.
name: site-machine-dies
about: The web servers are avoided within 12 s, and the database is back within 35 s.
include: parts/site.yaml
cluster: {clients: 4}
timeline:
  - {at: 25s, run: jobs/site-web.nomad, count: 4}
  - {at: 60s, power_loss: 1 random client}
until: 130s
expect:
  - {visitor: browser, not_after: 74s}
  - {visitor: web-name, not_after: 72s}
  - {visitor: db-name, not_after: 95s}
require: [a visitor's request failed]
