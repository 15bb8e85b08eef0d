# Each agent of a site in turn is stopped for two minutes, as for a slow upgrade. No request fails.
name: site-stopped-agents
about: The database must neither leave DNS nor be replaced by a second, empty one, and no balancer may restart.
include: parts/site.yaml
cluster: {config: {client: {stop_grace: 5m}}}
timeline:
  - {at: 60s, stop_agent: client-1, for: 2m}
  - {at: 190s, stop_agent: client-2, for: 2m}
  - {at: 320s, stop_agent: client-3, for: 2m}
until: 460s
expect:
  - {count_of: allocation placed, is: 0, from: 50s}
  - {visitor: browser, fails_for: 0s}
  - {visitor: restarted, fails_for: 0s}
  - {visitor: web-name, fails_for: 0s}
  - {visitor: db-name, fails_for: 0s}
  - {visitor: db-file, fails_for: 0s}
require: [a visitor was served by an instance whose agent was stopped]
