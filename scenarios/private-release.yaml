# A service without a shutdown_delay is released, scaled and drained. Its callers keep its address, and lose no request.
name: private-release
about: >
  An instance leaves its callers' rules before it gets its signal. A restarted agent must go on with the rules that it
  finds, because a program need not ask for the name again.
include: parts/private-site.yaml
tasks:
  api: {healthy_after: 1s..4s}
timeline:
  - {at: 46s, stop_agent: client-2, for: 2s}
  - {at: 65s, run: jobs/private-api.nomad, env: {RELEASE: "2"}}
  - {at: 130s, run: jobs/private-api.nomad, env: {RELEASE: "2"}, count: 2}
  - {at: 150s, drain: 1 random client, for: 50s}
until: 220s
expect:
  - {visitor: api, fails_for: 0s}
  - {visitor: own, fails_for: 0s}
require: [a visitor was served by way of a short name]
