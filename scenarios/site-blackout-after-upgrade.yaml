# An upgraded site loses power, and one machine stays off. Visitors are not sent there for long.
name: site-blackout-after-upgrade
about: The restarted servers have forgotten that the missing one was upgraded too, and their log does not say so.
include: parts/site.yaml
cluster: {level: 5}
timeline:
  - {at: 50s, upgrade: servers, level: 0}
  - {at: 100s, power_loss: client-1 + client-2, for: 3s}
  - {at: 100s, power_loss: client-3, for: 3m}
until: 270s
expect:
  - {visitor: web-name, not_after: 126s}
require: [a visitor's request failed]
