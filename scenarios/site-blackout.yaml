# All machines of a site lose power, and one stays off. Visitors are not sent there for long.
name: site-blackout
about: The first leader cannot tell a machine that is still booting from one that will never return.
include: parts/site.yaml
timeline:
  - {at: 60s, power_loss: client-1 + client-2, for: 3s}
  - {at: 60s, power_loss: client-3, for: 3m}
until: 230s
expect:
  - {visitor: browser, not_after: 88s}
  - {visitor: web-name, not_after: 86s}
require: [a visitor's request failed]
