# A dead server is forced to leave, then the leader leaves immediately. The third server must be able to commit.
name: leaving-beside-the-dead
about: >
  The dead server used to remain a voter when the leader left, so the third server led three voters and could not commit
  anything.
cluster: {servers: 3, clients: 2}
timeline:
  - {at: 8s, run: jobs/fleet.nomad, count: 4}
  - {at: 20s, crash: 1 random follower}
  - {at: 20500ms..22s, force_leave: down}
  - {at: 22s..23s, leave: leader}
  - {at: 100s, run: jobs/fleet.nomad, id: after, count: 1}
until: 110s
settle: 4m
expect:
  - {job: fleet, running: 4}
  - {job: after, running: 1}
