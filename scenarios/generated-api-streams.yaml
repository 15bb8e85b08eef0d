# Generated API users follow events on servers that fall behind and catch up from snapshots.
name: generated-api-streams
about: A snapshot has no events, so the server must close its streams instead of continuing after a gap.
include: parts/api.yaml
cluster:
  servers: 3
  config: {raft_snapshot_threshold: 3, raft_snapshot_interval: 200ms, raft_trailing_logs: 2}
api: {users: 10, steps: 600, pause: 3s, features: [variables, streams, policies]}
timeline:
  - {at: 8s, partition: "1 random follower | rest", for: 16s}
until: 36s
require: [an event stream delivered events, a server closed an event stream]
