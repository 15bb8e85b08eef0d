# Only the link between the leader and one follower of a site is cut. Nothing is unlisted, restarted or replaced.
name: site-partial-cut
about: The only requests that may fail are those that would have to cross that link.
include: parts/site.yaml
timeline:
  - {at: 60s, partition: leader | 1 random follower, for: 2m}
until: 200s
expect:
  - {count_of: allocation placed, is: 0, from: 50s}
  - {always: job restarting serving = 3, from: 50s}
  - {visitor: browser, not_after: 180s}
require: [a visitor's request failed]
