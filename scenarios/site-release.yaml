# A site is released, scaled and drained without a fault. No request to its web servers fails.
name: site-release
about: An instance leaves DNS and the balancers during its shutdown_delay, and its replacement is listed only when it works.
include: parts/site.yaml
tasks:
  web: {healthy_after: 1s..4s}
timeline:
  - {at: 50s, run: jobs/site-web.nomad, env: {RELEASE: "2"}}
  - {at: 120s, run: jobs/site-web.nomad, env: {RELEASE: "2"}, count: 2}
  - {at: 140s, drain: 1 random client, for: 50s}
until: 210s
expect:
  - {visitor: browser, fails_for: 0s}
  - {visitor: web-name, fails_for: 0s}
require: [an instance was unlisted before its stop signal]
