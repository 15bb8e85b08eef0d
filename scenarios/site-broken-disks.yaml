# A site gets a web server while one disk is full. Later all disks are full, and then all hang. No request fails.
name: site-broken-disks
about: A balancer needs no disk, so it must keep running with its old list.
include: parts/site.yaml
timeline:
  - {at: 60s, disk_full: 1 random follower, for: 60s}
  - {at: 75s, run: jobs/site-web.nomad, count: 4}
  - {at: 160s, disk_full: servers, for: 60s}
  - {at: 260s, disk_hang: servers, for: 60s}
until: 360s
expect:
  - {always: job balancer serving = 3, from: 50s}
  - {visitor: browser, fails_for: 0s}
  - {visitor: web-name, fails_for: 0s}
  - {visitor: db-name, fails_for: 0s}
  - {visitor: db-file, fails_for: 0s}
require: [a folder or file of a task could not be written]
